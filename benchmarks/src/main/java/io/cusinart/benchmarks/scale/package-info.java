/**
 * Measures growing clusters of this project and other systems: {@code ScaleRun} grows one, and
 * {@code ScaleReport} formats the results.
 */
@NullMarked
package io.cusinart.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
