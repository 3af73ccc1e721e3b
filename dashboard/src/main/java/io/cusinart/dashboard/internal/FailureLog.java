package io.cusinart.dashboard.internal;

import io.cusinart.core.operator.debug.FailedTask;
import io.cusinart.core.operator.debug.FailurePage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest failures that the workers have listed, which outlast their workers here. Thread-safe.
 * Does no I/O.
 */
final class FailureLog {
  static final int MAX_KEPT = 1_000;
  private static final int MAX_ROW_CHARS = 300;

  private static final Comparator<FailedTask> NEWEST_FIRST =
      Comparator.comparingLong(each -> -each.summary().epochMillis());

  /**
   * The list as the page gets it.
   *
   * @param version the value to pass in the next request
   * @param rows the latest failures; null if they have not changed
   * @param total the failures that the workers have counted, listed or not
   * @param gaps the reasons why further failures may be missing
   * @param mayDebug whether the rows have messages and the texts of inputs
   */
  record View(
      String version,
      @Nullable List<FailedTask> rows,
      long total,
      List<String> gaps,
      boolean mayDebug) {}

  /**
   * The position in the failures of one worker.
   *
   * @param gap the reason why the list may lack failures of this worker, or empty
   */
  private record Source(FailurePage.Query next, String gap) {
    static final Source NEW =
        new Source(new FailurePage.Query(null, 0, null, 0), "has not replied yet");
  }

  private final long started;
  private final Map<String, Source> sources = new HashMap<>();
  private List<FailedTask> kept = List.of();
  private long total;

  /** Creates an empty log. The time tells its versions from those of an earlier dashboard. */
  FailureLog(long started) {
    this.started = started;
  }

  private Source sourceOf(String worker) {
    return sources.getOrDefault(worker, Source.NEW);
  }

  synchronized FailurePage.Query nextQuery(String worker) {
    return sourceOf(worker).next();
  }

  synchronized void pageReceived(String worker, FailurePage page) {
    FailurePage.Query asked = nextQuery(worker);
    total += page.last() - (page.history().equals(asked.history()) ? asked.after() : 0);
    keep(page.failures());
    var next = new FailurePage.Query(page.history(), page.last(), null, 0);
    sources.put(worker, new Source(next, ""));
  }

  synchronized void queryFailed(String worker, AdminClient.QueryException failure) {
    String gap =
        failure.nodeReplied()
            ? "refuses to list its failures: " + failure.reason()
            : "does not reply, so its latest failures may be missing";
    sources.put(worker, new Source(nextQuery(worker), gap));
  }

  /** Forgets the positions of all other workers, but not their failures. */
  synchronized void retainWorkers(List<String> workers) {
    sources.keySet().retainAll(workers);
  }

  private void keep(List<FailedTask> fresh) {
    if (!fresh.isEmpty()) {
      kept = merge(Stream.concat(fresh.stream(), kept.stream())).limit(MAX_KEPT).toList();
    }
  }

  static Stream<FailedTask> merge(Stream<FailedTask> failures) {
    return failures.distinct().sorted(NEWEST_FIRST);
  }

  /** Returns the latest failure of a task. */
  synchronized Optional<FailedTask> find(String task) {
    return kept.stream().filter(each -> each.summary().task().equals(task)).findFirst();
  }

  synchronized List<FailedTask> ofJob(String id) {
    return kept.stream().filter(each -> each.input().jobId().equals(id)).toList();
  }

  /** Returns the latest of these failures as the rows of a table, which need no stack traces. */
  static List<FailedTask> rowsOf(Stream<FailedTask> failures, boolean mayDebug) {
    return merge(failures)
        .limit(FailurePage.MAX_FAILURES)
        .map(each -> toRow(each, mayDebug))
        .toList();
  }

  static FailedTask toRow(FailedTask failure, boolean mayDebug) {
    return mayDebug ? failure.shorten(MAX_ROW_CHARS, 0) : failure.withoutUserData();
  }

  /** Returns the list for a reader that has seen this version. */
  synchronized View view(String seen, List<String> workers, boolean mayDebug) {
    String version = started + "." + total + "." + mayDebug;
    return new View(
        version,
        version.equals(seen) ? null : rowsOf(kept.stream(), mayDebug),
        total,
        workers.stream()
            .filter(each -> !sourceOf(each).gap().isEmpty())
            .map(each -> each + " " + sourceOf(each).gap())
            .toList(),
        mayDebug);
  }
}
