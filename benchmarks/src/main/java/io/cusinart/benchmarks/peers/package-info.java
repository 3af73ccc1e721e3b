/**
 * Compares this project with other systems: {@code PeersRun} runs the rounds, and {@code
 * PeersReport} formats the results. The measurements themselves are in the {@code harness} package.
 */
@NullMarked
package io.cusinart.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
