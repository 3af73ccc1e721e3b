package io.cusinart.dashboard.internal;

import io.cusinart.core.operator.debug.FailedTask;
import io.cusinart.core.operator.debug.FailurePage;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.operator.history.InputTime;
import io.cusinart.core.operator.history.RunTimes;
import io.cusinart.core.operator.history.TimelineCommand;
import io.cusinart.core.submission.jobs.JobStatus;
import io.cusinart.dashboard.internal.AdminClient.QueryException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the failures and the slowest inputs of a job. Thread-safe; methods block. */
final class JobLookup {
  /** Bounds the memory of one reply, which has up to a kilobyte for each failure. */
  private static final int MAX_LISTED_FAILURES = 30_000;

  /**
   * The reply to {@code /api/job}.
   *
   * @param job null if no worker has listed it
   * @param failures the latest ones, without users' data unless the caller may see it
   * @param silent the workers that have not answered
   */
  record Details(
      @Nullable JobStatus job,
      List<FailedTask> failures,
      List<SlowInput> slowest,
      List<String> silent,
      boolean mayDebug) {}

  /** An input with its duration, which is that so far if it is running. */
  record SlowInput(String node, String task, String input, double millis, boolean running) {
    static SlowInput of(String node, InputTime time, boolean running) {
      return new SlowInput(node, time.task(), time.input(), time.micros() / 1_000.0, running);
    }
  }

  /**
   * The reply to {@code /api/failures}.
   *
   * @param incomplete the workers that may have further failures
   * @param failures the latest ones first, without users' data unless the caller may see it
   */
  record Failures(String job, List<String> incomplete, List<FailedTask> failures) {}

  private record WorkerList(List<FailedTask> rows, boolean complete) {}

  private record Answer(List<FailedTask> failures, List<SlowInput> slowest) {}

  private final AdminClient admin;
  private final ClusterState state;

  JobLookup(AdminClient admin, ClusterState state) {
    this.admin = admin;
    this.state = state;
  }

  Details describe(String id, boolean mayDebug) {
    Map<NodeRow, Answer> answers =
        ParallelQueries.askAll(state.responsiveWorkers(), worker -> ask(worker, id));
    Stream<FailedTask> failures = answers.values().stream().flatMap(it -> it.failures().stream());
    Stream<SlowInput> ranked = answers.values().stream().flatMap(it -> it.slowest().stream());
    Stream<SlowInput> seen = state.timeline().stream().flatMap(bar -> inputOf(bar, id));
    return new Details(
        state.jobs().find(id, state.now()).orElse(null),
        FailureLog.rowsOf(Stream.concat(failures, state.failures().ofJob(id).stream()), mayDebug),
        slowestOf(Stream.concat(ranked, seen)),
        state.workersExcept(answers.keySet()),
        mayDebug);
  }

  /** Returns all failures of a job that the workers still have, without their stack traces. */
  Failures listFailures(String id, boolean mayDebug) {
    List<NodeRow> workers = state.responsiveWorkers();
    int share = MAX_LISTED_FAILURES / Math.max(1, workers.size());
    Map<NodeRow, WorkerList> lists =
        ParallelQueries.askAll(workers, worker -> listFailures(worker, id, share, mayDebug));
    Stream<FailedTask> kept =
        state.failures().ofJob(id).stream().map(each -> FailureLog.toRow(each, mayDebug));
    Stream<FailedTask> listed = lists.values().stream().flatMap(each -> each.rows().stream());
    List<NodeRow> complete =
        lists.entrySet().stream()
            .filter(each -> each.getValue().complete())
            .map(Map.Entry::getKey)
            .toList();
    return new Failures(
        id, state.workersExcept(complete), FailureLog.merge(Stream.concat(listed, kept)).toList());
  }

  private WorkerList listFailures(NodeRow worker, String id, int limit, boolean mayDebug)
      throws QueryException {
    var rows = new ArrayList<FailedTask>();
    long before = 0;
    FailurePage page;
    do {
      page = askForFailures(worker, id, before);
      page.failures().forEach(each -> rows.add(FailureLog.toRow(each, mayDebug)));
      before = page.oldest();
    } while (page.isFull() && before > 0 && rows.size() < limit);
    return new WorkerList(rows, !page.isFull());
  }

  private FailurePage askForFailures(NodeRow worker, String id, long before) throws QueryException {
    return admin.query(
        worker.address(),
        ReplayCommands.SERVICE,
        ReplayCommands.PAGE,
        new FailurePage.Query(null, 0, id, before),
        FailurePage.class);
  }

  private Answer ask(NodeRow worker, String id) throws QueryException {
    FailurePage page = askForFailures(worker, id, 0);
    InputTime[] slowest =
        admin.query(
            worker.address(),
            TimelineCommand.SERVICE,
            TimelineCommand.JOB,
            new TimelineCommand.Run(id),
            InputTime[].class);
    return new Answer(
        page.failures(),
        Stream.of(slowest).map(it -> SlowInput.of(worker.name(), it, false)).toList());
  }

  /** The timeline adds short inputs, running ones, and those of workers that are gone. */
  private static Stream<SlowInput> inputOf(Bar bar, String job) {
    InputTime input = bar.input();
    if (input == null || input.micros() == 0 || !input.jobId().equals(job)) {
      return Stream.empty();
    }
    return Stream.of(SlowInput.of(bar.node(), input, bar.state().equals("running")));
  }

  /** An input with several attempts is listed with the longest one. */
  private static List<SlowInput> slowestOf(Stream<SlowInput> inputs) {
    var listed = new HashSet<String>();
    return inputs
        .sorted(Comparator.comparingDouble(SlowInput::millis).reversed())
        .filter(each -> listed.add(each.task()))
        .limit(RunTimes.MAX_INPUTS)
        .toList();
  }
}
