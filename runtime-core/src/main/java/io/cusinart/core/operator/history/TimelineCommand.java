package io.cusinart.core.operator.history;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.serialization.json.CommandJson;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers the commands that list a worker's running and recent attempts. Thread-safe. */
public final class TimelineCommand {
  /** The name of the service. */
  public static final String SERVICE = "cusinart-timeline";

  /** The verb that takes a {@link Cursor} and returns a {@link TimelinePage}. */
  public static final String LIST = "list";

  /** The verb that takes a {@link Run} and returns {@link RunTimes}. */
  public static final String SLOWEST = "slowest";

  /** The verb that takes a {@link Run} with the id of a job, and returns its slowest inputs. */
  public static final String JOB = "job";

  /** The maximum number of running attempts in a page. */
  public static final int MAX_RUNNING = 256;

  /** The {@code history} and {@code last} of the previous page; null and 0 if there is none. */
  public record Cursor(@Nullable String history, long after) {}

  /** The id of a timed run of a program, or of a job. */
  public record Run(@Nullable String id) {}

  private final AttemptHistory history;
  private final Supplier<Optional<WorkerPools>> pools;

  /** Creates the handler of a worker, whose pools are replaced when it rejoins. */
  public TimelineCommand(AttemptHistory history, Supplier<Optional<WorkerPools>> pools) {
    this.history = history;
    this.pools = pools;
  }

  /** Returns the handler to register. */
  public VerbTable verbs() {
    return VerbTable.EMPTY
        .withQuery(LIST, CommandJson.typed(Cursor.class, this::list))
        .withQuery(SLOWEST, CommandJson.typed(Run.class, run -> history.timesOf(idOf(run))))
        .withQuery(JOB, CommandJson.typed(Run.class, job -> history.slowestOfJob(idOf(job))));
  }

  private static String idOf(Run run) {
    String id = run.id();
    if (id == null) {
      throw new RuntimeFailure.Invalid("the parameter id must be the id of a timed run or a job");
    }
    return id;
  }

  private TimelinePage list(Cursor cursor) {
    Optional<WorkerPools> current = pools.get();
    long now = System.nanoTime();
    List<AttemptRecord> running =
        current.map(WorkerPools::attempts).orElse(List.of()).stream()
            .filter(each -> each.thread().isPresent())
            .limit(MAX_RUNNING)
            .map(each -> AttemptRecord.of(each, TimelinePage.State.RUNNING, now))
            .toList();
    long completed = current.map(each -> each.load().completed()).orElse(0L);
    return history.page(cursor, completed, running, now);
  }
}
