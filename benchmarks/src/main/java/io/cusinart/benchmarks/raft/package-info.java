/** Replicated state machines beside Apache Ratis: rate, latency, failover and idle cost. */
@NullMarked
package io.cusinart.benchmarks.raft;

import org.jspecify.annotations.NullMarked;
