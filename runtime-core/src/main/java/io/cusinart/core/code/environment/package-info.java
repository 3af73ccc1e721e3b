/** The system properties and environment variables that shipped code sees on a worker. */
@NullMarked
package io.cusinart.core.code.environment;

import org.jspecify.annotations.NullMarked;
