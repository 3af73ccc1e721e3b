package io.cusinart.dashboard.internal;

import io.cusinart.api.TaskId;
import io.cusinart.core.operator.debug.FailedTask;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.operator.history.InputTime;
import io.cusinart.core.operator.history.TraceReport;
import io.cusinart.core.operator.history.TraceService;
import io.cusinart.core.support.text.ShellWords;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects what the nodes have recorded about particular tasks. Thread-safe; methods block. */
final class TaskLookup {

  /**
   * The reply to {@code /api/task}.
   *
   * @param bars the attempts that are on the timeline
   * @param report the submitter's record; null if no node has it
   * @param failure the latest one, without users' data unless the caller may see it; null if
   *     neither a worker nor the dashboard has kept one
   * @param replay the command that runs the task again; empty if no worker is known to have it
   * @param input the task's own input, whose duration is 0 unless a bar has it; null if unknown
   * @param answered the workers that have answered
   */
  record Details(
      String task,
      List<Bar> bars,
      @Nullable TraceReport report,
      @Nullable FailedTask failure,
      boolean mayDebug,
      String replay,
      @Nullable InputTime input,
      List<String> answered) {}

  private final AdminClient admin;
  private final ClusterState state;
  private final boolean tls;

  TaskLookup(AdminClient admin, ClusterState state, boolean tls) {
    this.admin = admin;
    this.state = state;
    this.tls = tls;
  }

  /** Returns the submitters' records of the first tasks, as many as one query allows, by id. */
  Map<String, TraceReport> reportsOf(Stream<String> tasks) {
    List<String> ids = tasks.distinct().limit(TraceService.MAX_TASKS).toList();
    var reports = new HashMap<String, TraceReport>();
    if (!ids.isEmpty()) {
      ParallelQueries.askAll(
              state.responsiveMembers(),
              node ->
                  admin.query(
                      node.address(),
                      TraceService.SERVICE,
                      TraceService.FIND,
                      new TraceService.Query(ids),
                      TraceService.Reports.class))
          .values()
          .forEach(reply -> reply.reports().forEach(each -> reports.put(each.task(), each)));
    }
    return reports;
  }

  /**
   * Describes one task.
   *
   * @param mayDebug whether the caller may see exception messages and inputs, which are users' data
   */
  Details describe(TaskId task, boolean mayDebug) {
    String id = task.toString();
    List<Bar> bars = state.barsOf(task);
    Map<NodeRow, FailedTask[]> answers = askForFailure(id);
    Optional<FailedTask> held =
        answers.values().stream()
            .flatMap(Stream::of)
            .max(Comparator.comparingInt(each -> each.summary().attempt()));
    Optional<String> holder =
        held.filter(each -> !each.unreplayable())
            .map(each -> each.summary().node())
            .or(() -> bars.stream().filter(Bar::runsReplayably).map(Bar::node).findFirst());
    TraceReport report = reportsOf(Stream.of(id)).get(id);
    return new Details(
        id,
        bars,
        report,
        held.or(() -> state.failures().find(id))
            .map(each -> mayDebug ? each : each.withoutUserData())
            .orElse(null),
        mayDebug,
        holder.flatMap(name -> replayCommand(id, name)).orElse(""),
        inputOf(id, bars, report).orElse(null),
        answers.keySet().stream().map(NodeRow::name).toList());
  }

  private static Optional<InputTime> inputOf(
      String task, List<Bar> bars, @Nullable TraceReport report) {
    return bars.stream()
        .flatMap(each -> Stream.ofNullable(each.input()))
        .filter(each -> each.task().equals(task))
        .max(Comparator.comparingLong(InputTime::micros))
        .or(() ->
            Optional.ofNullable(report)
                .map(TraceReport::input)
                .map(each ->
                    new InputTime(
                        task, each.describeJob(), each.describeInput(), 0, each.jobId())));
  }

  private Map<NodeRow, FailedTask[]> askForFailure(String task) {
    return ParallelQueries.askAll(
        state.responsiveWorkers(),
        node ->
            admin.query(
                node.address(),
                ReplayCommands.SERVICE,
                ReplayCommands.DESCRIBE,
                Map.of("task", task),
                FailedTask[].class));
  }

  private Optional<String> replayCommand(String task, String worker) {
    return state.workers().stream()
        .filter(each -> each.name().equals(worker))
        .findFirst()
        .map(each ->
            "cusinart replay %s --at %s%s"
                .formatted(task, ShellWords.quote(each.address()), tls ? " --tls DIR" : ""));
  }
}
