/** The part of replicated state that reads and writes a worker's own replica. */
@NullMarked
package io.cusinart.state.internal.worker;

import org.jspecify.annotations.NullMarked;
