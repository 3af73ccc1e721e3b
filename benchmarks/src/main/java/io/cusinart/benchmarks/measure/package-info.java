/** What all benchmarks share: their JVMs and turns, their results, and the formats of these. */
@NullMarked
package io.cusinart.benchmarks.measure;

import org.jspecify.annotations.NullMarked;
