package io.cusinart.core.operator.debug;

import io.cusinart.api.TaskId;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.serialization.exceptions.BodyFrames;
import io.cusinart.core.serialization.json.CommandJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The command by which {@code cusinart stack} inspects the attempts of a worker. Thread-safe. */
public final class StackCommands {
  /** The name of the service. */
  public static final String SERVICE = "cusinart-stacks";

  /** The verb that takes a {@link Query} and returns a list of {@link Attempt}s. */
  public static final String LIST = "list";

  /** The verb that returns a list of {@link ProgramThreads.Shown threads}. */
  public static final String THREADS = "threads";

  /** The number of groups of alike threads that a worker reports. The rest is omitted. */
  private static final int MAX_THREADS = 300;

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
   * @param running null if it is queued
   */
  public record Attempt(
      String task,
      int inputs,
      String parent,
      String computation,
      String state,
      List<String> frames,
      @Nullable Running running) {}

  /**
   * The part of an attempt that runs now.
   *
   * @param task the id of the task, or of the element of a batch
   * @param input its place in its job, such as "input 7 of prices"; empty if that is unknown
   * @param millis the time since the attempt has started
   */
  public record Running(String task, String input, long millis) {}

  private final Supplier<List<RunningAttempt>> attempts;

  /** Creates the handler of a worker. */
  public StackCommands(Supplier<List<RunningAttempt>> attempts) {
    this.attempts = attempts;
  }

  /** Returns the handler to register. */
  public VerbTable verbs() {
    return VerbTable.EMPTY
        .withQuery(LIST, CommandJson.typed(Query.class, this::list))
        .withQuery(THREADS, _ -> CommandJson.write(threads()));
  }

  private List<ProgramThreads.Shown> threads() {
    var tasks = new HashMap<Long, String>();
    var virtual = new ArrayList<Thread>();
    for (RunningAttempt attempt : attempts.get()) {
      attempt
          .thread()
          .ifPresent(each -> tasks.put(each.threadId(), attempt.currentTask().toString()));
      attempt.thread().filter(Thread::isVirtual).ifPresent(virtual::add);
    }
    var threads = new ProgramThreads(tasks, LockOwners.find(virtual));
    ThreadDump.forEach(threads::add);
    return threads.toList().stream().limit(MAX_THREADS).toList();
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
            .orElse(List.of()),
        thread.isEmpty() ? null : runningOf(attempt));
  }

  private static Running runningOf(RunningAttempt attempt) {
    TaskId task = attempt.currentTask();
    return new Running(
        task.toString(),
        attempt.describeInput(task).orElse(""),
        (System.nanoTime() - attempt.startedNanos()) / 1_000_000);
  }

  /** Returns the frames of a body, without those of the pool below them. */
  public static List<String> framesOf(Thread thread) {
    return BodyFrames.of(thread, MAX_FRAMES);
  }
}
