package io.cusinart.childjvms.isolation;

import io.cusinart.core.internal.blocks.ResultTransfer;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.AttemptKey;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A message between a worker and its child JVM, other than those of the task protocol. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
sealed interface ChildMessage {

  /**
   * The first message of the worker. Answered with {@link Ready}.
   *
   * @param config the settings that the child takes from its worker
   * @param jars the shipped build; empty if the tasks use the worker's own classes
   * @param buildEnvironment the values that this build must see, and that the JVM may lack
   * @param recordings as in {@link SetRecordings}
   */
  record Setup(
      String node,
      String config,
      Map<String, String> systemProperties,
      List<String> jars,
      Set<String> serviceTypes,
      ProgramEnvironment buildEnvironment,
      ProgramEnvironment environment,
      List<String> recordings)
      implements ChildMessage {}

  /** Says that the child takes tasks. */
  record Ready() implements ChildMessage {}

  /** Names the class that declares the computation of a task, and the name that it is shown by. */
  record Decoded(AttemptKey key, String type, String name) implements ChildMessage {}

  /** Describes the input of a task that has thrown an exception, ahead of its reply. */
  record FailedInput(AttemptKey key, String text) implements ChildMessage {}

  /** Says that a task has begun or ended to wait for its nested tasks. */
  record Waiting(AttemptKey key, boolean waiting) implements ChildMessage {}

  /** A line that a task has printed. */
  record Line(boolean error, String text) implements ChildMessage {}

  /** A piece of a shared result, which precedes the last reply of its task. */
  record Stored(AttemptKey key, ResultTransfer.Chunk chunk) implements ChildMessage {}

  /** Releases a value of {@link Share}. */
  record Release(long value) implements ChildMessage {}

  /** Asks the child for the frames of a task, one in each line. */
  record GetStack(long call, AttemptKey key) implements ChildMessage {}

  /** Asks the child how many bytes of its heap are used. Answered with eight bytes. */
  record GetUsedHeap(long call) implements ChildMessage {}

  /** Names the folders of all recordings that the child must make. Answered without bytes. */
  record SetRecordings(long call, List<String> folders) implements ChildMessage {}

  /** Asks the worker for the bytes of a shared value. */
  record GetShared(long call, String owner, long value) implements ChildMessage {}

  /**
   * Asks the worker to own a value. Answered with the eight bytes of its id.
   *
   * @param headers those of the task that shares it, which name its keeper
   */
  record Share(long call, byte[] bytes, Map<String, String> headers) implements ChildMessage {}

  /** The answer to a call. */
  record Answer(long call, byte[] bytes) implements ChildMessage {}

  /** The failure of a call. */
  record Failure(long call, String message, boolean mayBeRetried) implements ChildMessage {}
}
