/**
 * Loads of tasks for {@code bench clients} and {@code bench jobs}, on workers in other processes.
 */
@NullMarked
package io.cusinart.benchmarks.engine;

import org.jspecify.annotations.NullMarked;
