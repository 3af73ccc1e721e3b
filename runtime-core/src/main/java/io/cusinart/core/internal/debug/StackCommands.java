package io.cusinart.core.internal.debug;

import io.cusinart.api.TaskId;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.internal.admin.VerbTable;
import io.cusinart.core.internal.exceptions.StackFrames;
import io.cusinart.core.internal.isolation.ChildJvms;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The command by which {@code cusinart stack} inspects the attempts of a worker. Thread-safe. */
public final class StackCommands {
  /** The name of the service. */
  public static final String SERVICE = "cusinart-stacks";

  /** The verb that takes a {@link Query} and returns a list of {@link Attempt}s. */
  public static final String LIST = "list";

  private static final int MAX_FRAMES = 200;
  private static final int MAX_ATTEMPTS = 20_000;

  /**
   * A request for attempts.
   *
   * @param tasks the tasks whose attempts are returned with their stacks; empty for all attempts
   *     without stacks
   */
  public record Query(List<String> tasks) {}

  /**
   * An attempt on the worker.
   *
   * @param task the id of the task, or of the first element of a batch
   * @param parent the task or batch that has submitted it; empty if a program has
   * @param state the state of its thread, or "queued"
   */
  public record Attempt(
      String task,
      int inputs,
      String parent,
      String computation,
      String state,
      List<String> frames) {}

  private final Supplier<List<RunningAttempt>> attempts;

  /** Creates the handler of a worker. */
  public StackCommands(Supplier<List<RunningAttempt>> attempts) {
    this.attempts = attempts;
  }

  /** Returns the handler to register. */
  public VerbTable verbs() {
    return VerbTable.EMPTY.withQuery(LIST, CommandJson.typed(Query.class, this::list));
  }

  private List<Attempt> list(Query query) {
    List<TaskId> tasks =
        Stream.ofNullable(query.tasks()).flatMap(List::stream).map(TaskId::parse).toList();
    return attempts.get().stream()
        .filter(each ->
            tasks.isEmpty()
                || tasks.stream()
                    .anyMatch(id ->
                        each.positionOf(id).isPresent() || each.request().key().task().equals(id)))
        .limit(MAX_ATTEMPTS)
        .map(each -> describe(each, !tasks.isEmpty()))
        .toList();
  }

  private static Attempt describe(RunningAttempt attempt, boolean withStack) {
    Optional<Thread> thread = attempt.thread();
    Optional<ChildJvms.Place> child = attempt.child();
    return new Attempt(
        attempt.request().key().task().toString(),
        attempt.request().count(),
        Objects.toString(attempt.request().originOrNone().parent(), ""),
        thread.isEmpty()
            ? ""
            : attempt.computation().replaceFirst("^(.*)\\$\\$Lambda.*", "lambda in $1"),
        child
            .map(each -> "in child JVM " + each.pid())
            .or(() -> thread.map(each -> each.getState().name().toLowerCase(Locale.ROOT)))
            .orElse("queued"),
        thread
            .filter(_ -> withStack)
            .map(own -> child.isPresent() ? child.get().frames().get() : framesOf(own))
            .orElse(List.of()));
  }

  /** Returns the frames of a body, without those of the pool below them. */
  public static List<String> framesOf(Thread thread) {
    List<StackTraceElement> frames =
        Arrays.stream(thread.getStackTrace())
            .takeWhile(frame ->
                !frame
                    .getClassName()
                    .matches("io\\.cusinart\\.core\\.execution\\.(AttemptBody|BatchAttempt)"))
            .filter(frame -> !frame.getClassName().contains("$$Lambda"))
            .toList();
    return StackFrames.shorten(frames, MAX_FRAMES).stream()
        .map(StackTraceElement::toString)
        .toList();
  }
}
