package io.cusinart.core.node.restarts;

/** The process of a worker that a supervisor starts again. Implementations are thread-safe. */
public interface SupervisedProcess {

  /** The system property of a process that a supervisor restarts. Its value has no meaning. */
  String PROPERTY = "io.cusinart.supervised";

  /** The restarts that need no operator. */
  enum Automation {
    NEVER,
    AFTER_A_MINUTE,
    AT_ONCE
  }

  /** Tests if the supervisor still runs. */
  boolean hasSupervisor();

  /** Returns when the worker may restart by itself, by its current settings. */
  Automation automation();

  /** Starts to close the node and to end the process. Does not block. */
  void exitForRestart(String reason);
}
