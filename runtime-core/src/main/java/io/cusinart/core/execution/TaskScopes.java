package io.cusinart.core.execution;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;

/** The services of a worker for the programs whose tasks it runs. Thread-safe. */
public interface TaskScopes {
  /** The beginning of the message with which a task that has timed out is recorded. */
  String TIMED_OUT = "the task was here at its timeout, after";

  /** Runs all tasks with the worker's own classes, and records nothing. */
  TaskScopes NONE =
      new TaskScopes() {
        @Override
        public TaskScope open(Request.RunTask task, CallingBody body) {
          return TaskScope.OWN;
        }

        @Override
        public void recordFailure(TaskSnapshot task, Reply.Flaw flaw) {}
      };

  /**
   * Returns the scope of an attempt, which must release its build. Blocks while the build is
   * fetched, during which the body releases its slot.
   *
   * @throws TaskRefusedException if the task cannot run on this worker
   */
  TaskScope open(Request.RunTask task, CallingBody body);

  /** Counts and keeps a task or an element that has failed or timed out. May block. */
  void recordFailure(TaskSnapshot task, Reply.Flaw flaw);

  /** Records an isolated attempt whose computation was decoded, before its body runs. */
  default void recordStart(RunningAttempt attempt) {}

  /** Records an attempt that has run, after its last reply was sent. Called for every attempt. */
  default void recordEnd(RunningAttempt attempt, Reply last) {}

  /** Tests if this JVM is the child of a worker. */
  default boolean isChildJvm() {
    return false;
  }

  /** Returns the environment of a task's program. May block. */
  default ProgramEnvironment environmentOf(Request.RunTask task) {
    return ProgramEnvironment.EMPTY;
  }

  /** Returns the values of the program of a task that uses the worker's own classes. */
  default PerWorker.Store perWorkerValuesOf(Request.RunTask task) {
    throw new RuntimeFailure.Invalid("this node keeps no PerWorker values");
  }

  /** Tests if the submitter of a task holds it back when it is returned for lack of a copy. */
  default boolean holdsTasksWithoutCopy(TaskId task) {
    return false;
  }

  /** Tests if an actor that may outlive a program still needs it on this worker. */
  default boolean keeps(long program) {
    return false;
  }

  /** Has a program log a warning, unless it has logged one of this kind. Does not block. */
  default void warnProgram(long program, String kind, String text) {}
}
