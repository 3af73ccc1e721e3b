package io.cusinart.benchmarks.harness;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * The replicated counters of one system, with the settings that suit it best. Found by {@link
 * java.util.ServiceLoader}; there is at most one on each class path.
 */
public interface CounterPeer {

  /** Returns the version of the system, as its library reports it. */
  String version();

  /** Describes the settings: the kinds of counters, and substitutes where the system has none. */
  List<String> settings();

  /** Starts a member in this JVM, which runs until it is killed. Blocks until it can be used. */
  CounterMember join(MemberAddress address) throws Exception;

  /** Connects a thin client with default options to the members. Blocks. */
  default Client connect(MemberAddress address) {
    throw new MeasurementFailure("the client of this system is not measured");
  }

  /** The blocking calls of a thin client. {@code increment} returns the new value of a counter. */
  record Client(
      LongSupplier increment, BiConsumer<String, String> put, UnaryOperator<String> get) {}
}
