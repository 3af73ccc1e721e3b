package io.cusinart.benchmarks.harness;

import java.util.Optional;
import java.util.function.BiConsumer;

/** A member with one counter for each {@link AckLevel}. Thread-safe. */
public interface CounterMember {

  /** Returns the number of members that this one sees. */
  int members() throws Exception;

  /** Increments a counter, and blocks until the increment is acknowledged. */
  void increment(AckLevel level) throws Exception;

  /** Returns the value of a counter on this member. */
  long value(AckLevel level) throws Exception;

  /** Returns a put that blocks until two members have the value; empty if it is not measured. */
  default Optional<BiConsumer<String, String>> mapPut() {
    return Optional.empty();
  }
}
