package io.cusinart.core.execution;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.context.StateSession;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of a node that a task reaches through its context. Immutable.
 *
 * @param byType returns the object that a service provides for a type, or throws
 * @param scopes blocks while the node starts
 */
record TaskServices(
    Supplier<ExecutionEngine> engine,
    Function<Class<?>, Object> byType,
    Supplier<TaskScopes> scopes) {

  /** Returns the services of worker pools outside a node, as in tests. */
  static TaskServices onlyEngine(Supplier<ExecutionEngine> engine) {
    var session = new StateSession();
    return new TaskServices(
        engine,
        type -> {
          if (type == StateSession.class) {
            return session;
          }
          throw new RuntimeFailure.Invalid(
              "this node has no services, and so no " + type.getName());
        },
        () -> TaskScopes.NONE);
  }
}
