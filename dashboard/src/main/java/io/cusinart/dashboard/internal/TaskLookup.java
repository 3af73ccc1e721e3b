package io.cusinart.dashboard.internal;

import io.cusinart.api.TaskId;
import io.cusinart.core.internal.debug.ReplayCommands;
import io.cusinart.core.internal.debug.TaskSummary;
import io.cusinart.core.internal.history.InputTime;
import io.cusinart.core.internal.history.TraceReport;
import io.cusinart.core.internal.history.TraceService;
import io.cusinart.core.internal.text.ShellWords;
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
   * @param failure the exception, without its message and stack trace unless the caller may see
   *     them; null if no worker has kept one
   * @param replay the command that runs the task again; empty if no worker is known to have it
   * @param input the task's own input, whose duration is 0 unless a bar has it; null if unknown
   */
  record Details(
      String task,
      List<Bar> bars,
      @Nullable TraceReport report,
      @Nullable TaskSummary failure,
      boolean mayDebug,
      String replay,
      @Nullable InputTime input) {}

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
              responsiveMembers(),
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

  private List<NodeRow> responsiveMembers() {
    return state.members().stream()
        .filter(each -> !each.state().equals("suspected") && !each.state().equals("down"))
        .toList();
  }

  /**
   * Describes one task.
   *
   * @param mayDebug whether the caller may see exception messages, which can contain users' data
   */
  Details describe(TaskId task, boolean mayDebug) {
    String id = task.toString();
    List<Bar> bars = state.barsOf(task);
    Optional<TaskSummary> failure = findFailure(id);
    Optional<String> holder =
        failure
            .map(TaskSummary::node)
            .or(() ->
                bars.stream()
                    .filter(each -> each.state().equals("running"))
                    .map(Bar::node)
                    .findFirst());
    TraceReport report = reportsOf(Stream.of(id)).get(id);
    return new Details(
        id,
        bars,
        report,
        failure.map(each -> mayDebug ? each : withoutMessage(each)).orElse(null),
        mayDebug,
        holder.flatMap(name -> replayCommand(id, name)).orElse(""),
        inputOf(id, bars, report).orElse(null));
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
                .map(each -> new InputTime(task, each.describeJob(), each.describeInput(), 0)));
  }

  private static TaskSummary withoutMessage(TaskSummary full) {
    String type = full.failure().split(":", 2)[0];
    return new TaskSummary(
        full.task(), full.node(), full.attempt(), full.epochMillis(), full.computation(), type, "");
  }

  private Optional<TaskSummary> findFailure(String task) {
    return ParallelQueries.askAll(
            responsiveMembers().stream().filter(NodeRow::worker).toList(),
            node ->
                admin.query(
                    node.address(),
                    ReplayCommands.SERVICE,
                    ReplayCommands.DESCRIBE,
                    Map.of("task", task),
                    TaskSummary[].class))
        .values()
        .stream()
        .flatMap(Stream::of)
        .findFirst();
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
