/** {@code bench features}: each documented feature, timed beside a baseline. */
@NullMarked
package io.cusinart.benchmarks.features;

import org.jspecify.annotations.NullMarked;
