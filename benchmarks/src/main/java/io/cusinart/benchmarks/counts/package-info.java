/** Counts of executed bytecodes and allocated bytes, and their budget. */
@NullMarked
package io.cusinart.benchmarks.counts;

import org.jspecify.annotations.NullMarked;
