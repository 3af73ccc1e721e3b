package io.cusinart.sharding.entity;

import java.time.Duration;

/**
 * One run of the task for a due entity. Immutable.
 *
 * @param number its position among the attempts of its caller, from 1
 * @param concurrency the number of that caller's running tasks at its start, including itself
 */
record DueAttempt(long number, int shard, DueEntity entity, long startNanos, int concurrency) {

  boolean hasRunFor(Duration time, long nowNanos) {
    return Duration.ofNanos(nowNanos - startNanos).compareTo(time) >= 0;
  }
}
