package io.cusinart.core.protocol;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Priority;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.serialization.BatchEncoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.SerializationSettings;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds requests to run a task, for tests. Immutable. */
public record Orders(
    long task,
    Duration remaining,
    boolean isBlocking,
    Priority priority,
    long predictedNanos,
    int depth) {

  public static final UserObjectCodec CODEC =
      UserObjectCodec.create(
          new SerializationSettings(List.of(), 64, 64 * 1_024), Orders.class.getClassLoader());
  public static final long PREDICTED_NANOS = 1_000;

  /** Returns the length of its input. */
  public record Size() implements DistributedComputation<String, Integer> {
    @Override
    public Integer execute(String input, TaskContext context) {
      return input.length();
    }
  }

  /** Throws an exception with a number of causes, all with messages of the same length. */
  public record Throwing(int messageLength, int causes)
      implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) {
      var thrown = new IllegalStateException("x".repeat(messageLength));
      for (int i = 0; i < causes; i++) {
        thrown = new IllegalStateException("x".repeat(messageLength), thrown);
      }
      throw thrown;
    }
  }

  public static Orders order(long task) {
    return new Orders(task, Duration.ofHours(1), false, Priority.NORMAL, PREDICTED_NANOS, 0);
  }

  public Orders within(Duration newRemaining) {
    return new Orders(task, newRemaining, isBlocking, priority, predictedNanos, depth);
  }

  public Orders blocking() {
    return new Orders(task, remaining, true, priority, predictedNanos, depth);
  }

  public Orders of(Priority newPriority) {
    return new Orders(task, remaining, isBlocking, newPriority, predictedNanos, depth);
  }

  public Orders predicted(Duration run) {
    return new Orders(task, remaining, isBlocking, priority, run.toNanos(), depth);
  }

  /** A task that another task submitted. */
  public Orders nested(int newDepth) {
    return new Orders(task, remaining, isBlocking, priority, predictedNanos, newDepth);
  }

  /** A request to run this computation on the input "hello". */
  public Request.RunTask computing(@Nullable Object computation) {
    return sending(new Payload(CODEC.encode(computation)));
  }

  /** A request to run the computation that these bytes encode. */
  public Request.RunTask sending(Payload computation) {
    return new Request.RunTask(
        key(task),
        remaining.toNanos(),
        predictedNanos,
        isBlocking,
        priority,
        computation,
        new Payload(CODEC.encode("hello")),
        null,
        depth,
        null);
  }

  /** A request to run this computation on each input, as a batch. */
  public Request.RunTask bundling(Object computation, List<?> inputs) {
    try (BatchEncoder writer = CODEC.writer()) {
      inputs.forEach(writer::add);
      return bundling(computation, writer.take(), new Request.Elements(inputs.size(), List.of()));
    }
  }

  public Request.RunTask bundling(Object computation, Payload inputs, Request.Elements elements) {
    return new Request.RunTask(
        key(task),
        remaining.toNanos(),
        predictedNanos,
        isBlocking,
        priority,
        new Payload(CODEC.encode(computation)),
        inputs,
        elements,
        depth,
        null);
  }

  /** Returns the request with this declared memory. */
  public static Request.RunTask declaring(long memoryBytes, Request.RunTask task) {
    return new Request.RunTask(
        task.key(),
        task.remainingNanos(),
        task.predictedNanos(),
        task.blocking(),
        task.priority(),
        task.computation(),
        task.input(),
        task.elements(),
        task.depth(),
        task.origin(),
        memoryBytes);
  }

  public static AttemptKey key(long task) {
    return new AttemptKey(new TaskId(1, task), 1, 7);
  }
}
