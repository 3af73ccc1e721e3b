/** Simulates a cluster around the real submitter, for {@code bench jobs --simulate} and tests. */
@NullMarked
package io.cusinart.benchmarks.placement;

import org.jspecify.annotations.NullMarked;
