/** A replicated counter that tasks increment: {@link io.cusinart.samples.counter.Visits}. */
@NullMarked
package io.cusinart.samples.counter;

import org.jspecify.annotations.NullMarked;
