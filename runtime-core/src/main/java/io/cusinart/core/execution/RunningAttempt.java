package io.cusinart.core.execution;

import io.cusinart.api.NamedComputation;
import io.cusinart.api.TaskId;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.protocol.context.MovedHeader;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.placement.FailureKind;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** A view of an attempt that waits or runs on this worker, for diagnosis. Thread-safe. */
public final class RunningAttempt {
  /**
   * A task, or an element of a batch, that has failed or timed out.
   *
   * @param type the class name of the exception
   */
  public record Failure(TaskId task, String type) {}

  private final TaskAttempt attempt;

  RunningAttempt(TaskAttempt attempt) {
    this.attempt = attempt;
  }

  /** Returns the name of a computation's class for people. */
  public static String nameOf(Class<?> computation) {
    return computation.isHidden()
        ? "lambda in " + computation.getNestHost().getName()
        : computation.getName();
  }

  /** Returns the request that the attempt carries out. */
  public Request.RunTask request() {
    return attempt.task();
  }

  /** Returns the incarnation of the program that the task belongs to. */
  public long program() {
    return attempt.program();
  }

  /** Tests if the task has earlier attempts, of which none has started. */
  public boolean wasMoved() {
    return MovedHeader.isIn(request().originOrNone().headers(), attempt.id());
  }

  /** Returns the class name of the computation. */
  public String computation() {
    return attempt.computationName();
  }

  /** Returns the name of a {@link NamedComputation}; empty for others. */
  public Optional<String> declaredName() {
    return attempt.body().declaredName();
  }

  /** Returns the class of the computation; empty if it has not been decoded. */
  public Optional<Class<?>> computationClass() {
    return attempt.body().computationClass();
  }

  /** Returns the {@link System#nanoTime} at which the attempt left the queue, if it has. */
  public long startedNanos() {
    return attempt.startedNanos();
  }

  /** Returns the first failure of an input. */
  public Optional<Failure> firstFailure() {
    return attempt.body().firstFailure();
  }

  /** Returns the thread of the body; empty if the attempt waits in the queue. */
  public Optional<Thread> thread() {
    return Optional.ofNullable(attempt.thread());
  }

  /**
   * Tells the submitter that the thread of the attempt is crashing this JVM. Blocks briefly, until
   * that has left the process.
   */
  public void reportCrash() {
    attempt.replies.reportStart(new Reply.Reported(request().key(), 0, FailureKind.CRASH_NOTE));
  }

  /** Returns the child JVM that runs the attempt, if one does. */
  public Optional<ChildJvms.Place> child() {
    return attempt.body().isolated().flatMap(IsolatedAttempt::place);
  }

  /** Tests if the attempt passes its inputs to child JVMs, or waits for one. */
  public boolean usesChildJvm() {
    return delegate().isPresent();
  }

  /** Returns the run time of the inputs so far, which excludes the start of a child JVM. */
  public long inputNanos(long nowNanos) {
    return delegate()
        .map(each -> each.inputClock().read(nowNanos))
        .orElseGet(() -> nowNanos - startedNanos());
  }

  /** Returns the time so far of the input that runs. */
  public long currentInputNanos(long nowNanos) {
    Optional<InputClock> inChild = delegate().map(IsolatedAttempt::inputClock);
    if (inChild.isPresent()) {
      return inChild.get().readRunning(nowNanos);
    }
    return Math.max(
        0, nowNanos - (startedInputs() > 1 ? attempt.cursor().resumedNanos() : startedNanos()));
  }

  private Optional<IsolatedAttempt> delegate() {
    return attempt.body().isolated().filter(IsolatedAttempt::isDelegated);
  }

  /** Tests if the body is parked while it has unfinished tasks of its own. */
  public boolean waitsForTasks() {
    return attempt.tasksOut() > 0 && thread().filter(Worker::isParked).isPresent();
  }

  /** Returns the position of a task among the inputs of this attempt; empty if it is not one. */
  public OptionalInt positionOf(TaskId task) {
    TaskId first = attempt.id();
    Request.Elements elements = request().elements();
    long index = task.sequence() - first.sequence();
    return IntStream.range(0, task.submitter() == first.submitter() ? request().count() : 0)
        .filter(position -> index == (elements == null ? 0 : elements.indexOf(position)))
        .findFirst();
  }

  /** Returns the place of a task of this attempt in its job, such as "input 7 of prices". */
  public Optional<String> describeInput(TaskId task) {
    return JobInput.in(request().originOrNone().headers())
        .map(first -> first.plus(task.sequence() - attempt.id().sequence()))
        .map(input -> input.describeInput() + " of " + input.describeJob());
  }

  /** Returns a task of this attempt; empty if it has none with this id. */
  public Optional<TaskSnapshot> snapshot(TaskId task) {
    Payload inputs = request().input();
    return positionOf(task).stream()
        .mapToObj(position ->
            request().elements() == null
                ? inputs
                : BatchDecoder.only(BatchDecoder.select(inputs, new int[] {position})))
        .findFirst()
        .map(input -> attempt.body().snapshot(task, input));
  }

  /** Returns the element that runs now, or ran last; the attempt's id if it is no batch. */
  public TaskId currentTask() {
    Request.Elements elements = request().elements();
    return elements == null
        ? attempt.id()
        : Request.Elements.idOf(
            attempt.id(), elements.indexOf(Math.max(0, attempt.cursor().started() - 1)));
  }

  /** An element of a batch, and its duration. */
  public record Element(TaskId task, long nanos) {}

  /** Returns the slowest element that has ended; empty if none has, or if this is no batch. */
  public Optional<Element> slowestElement() {
    Request.Elements elements = request().elements();
    if (elements == null) {
      return Optional.empty();
    }
    return attempt
        .cursor()
        .slowest()
        .map(each ->
            new Element(
                Request.Elements.idOf(attempt.id(), elements.indexOf(each.position())),
                each.nanos()));
  }

  /** Returns the number of inputs that have started, which excludes recalled ones. */
  public int startedInputs() {
    return request().elements() == null ? 1 : attempt.cursor().started();
  }
}
