/** The common parts of all benchmarks: their JVMs, turns, results and report formats. */
@NullMarked
package io.cusinart.benchmarks.measure;

import org.jspecify.annotations.NullMarked;
