/** The service by which a worker answers the calls of clients. */
@NullMarked
package io.cusinart.state.internal.service;

import org.jspecify.annotations.NullMarked;
