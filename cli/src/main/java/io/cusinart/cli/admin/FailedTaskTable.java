package io.cusinart.cli.admin;

import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.core.operator.debug.FailedTask;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.operator.debug.TaskSummary;
import io.cusinart.core.submission.jobs.JobStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The latest failures as text, each with a second line for its input. Immutable. */
record FailedTaskTable(List<FailedTask> failures, long nowMillis) {
  private static final int MAX_FAILURE_CHARS = 120;
  private static final String ROW = "%-26s %-12s %9s  %-24s %s";

  List<String> lines() {
    if (failures.isEmpty()) {
      return List.of("no task has thrown an exception or timed out since the workers started");
    }
    var lines = new ArrayList<String>();
    lines.add(ROW.formatted("TASK", "NODE", "AGO", "COMPUTATION", "EXCEPTION"));
    for (FailedTask each : failures) {
      lines.add(rowOf(each.summary()));
      String details = detailsOf(each);
      if (!details.isEmpty()) {
        lines.add("  " + details);
      }
    }
    if (failures.size() == ReplayCommands.MAX_LISTED) {
      lines.add("these are the latest %s; the dashboard lists more".formatted(failures.size()));
    }
    return List.copyOf(lines);
  }

  private String rowOf(TaskSummary task) {
    String failure = task.failure().lines().findFirst().orElse("");
    return ROW.formatted(
        task.task(),
        task.node(),
        JobStatus.formatMillis(Math.max(0, nowMillis - task.epochMillis())),
        task.computation(),
        ControlCharacters.toLine(failure, MAX_FAILURE_CHARS));
  }

  private static String detailsOf(FailedTask task) {
    FailedTask.Input input = task.input();
    String name =
        input.job().isEmpty() ? "input" : "%s of the job [%s]".formatted(input.name(), input.job());
    String known = input.job().isEmpty() ? "" : name;
    return Stream.of(
            input.text().isEmpty() ? known : name + ": " + input.text(),
            task.unreplayable() ? "(no replay)" : "")
        .filter(each -> !each.isEmpty())
        .collect(Collectors.joining(" "));
  }
}
