/** The messages between a client and the service of its worker. */
@NullMarked
package io.cusinart.state.internal.protocol;

import org.jspecify.annotations.NullMarked;
