package io.cusinart.benchmarks.harness;

import java.util.function.Consumer;

/**
 * The cluster membership of one system. Found by {@link java.util.ServiceLoader}; there is one on
 * each class path.
 */
public interface ScalePeer {

  /** The start of the line in which a member prints its {@link #description()}. */
  String DESCRIPTION = "@description ";

  /** Returns the version and the settings of the system, in one line. */
  String description();

  /**
   * Starts a member in this JVM, with the first member as its only seed. It leaves the cluster on
   * SIGTERM. May block until it has joined.
   *
   * @param listener receives the member's view after each change, in order
   */
  void join(MemberAddress address, Consumer<MemberView> listener);
}
