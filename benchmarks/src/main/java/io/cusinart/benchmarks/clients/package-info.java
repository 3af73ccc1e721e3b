/** Measures how quickly programs connect, and how a cluster copes with many of them. */
@NullMarked
package io.cusinart.benchmarks.clients;

import org.jspecify.annotations.NullMarked;
