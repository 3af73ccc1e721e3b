package io.cusinart.dashboard.internal;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;

import io.cusinart.core.internal.spawned.ActorCensus;
import io.cusinart.core.internal.spawned.UnansweredCalls;
import io.cusinart.core.node.memory.MemoryReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The actors of one class, or the one of a name, on one worker. Immutable.
 *
 * @param type the class, followed by the name if there is one
 * @param programs those that have spawned them
 * @param calls the calls that are queued or running
 */
record ActorRow(String type, String node, int count, List<String> programs, long calls) {

  /** Returns the rows with the most calls first. */
  static List<ActorRow> of(List<MemoryReport> workers, List<UnansweredCalls> callers) {
    Map<List<String>, Long> calls =
        callers.stream()
            .flatMap(each -> each.groups().stream())
            .collect(
                groupingBy(
                    each -> List.of(each.worker(), each.type()),
                    summingLong(UnansweredCalls.Group::calls)));
    var rows = new ArrayList<ActorRow>();
    for (MemoryReport worker : workers) {
      worker.actors().stream()
          .collect(groupingBy(ActorCensus.Group::type))
          .forEach((type, groups) ->
              rows.add(
                  new ActorRow(
                      type,
                      worker.node(),
                      groups.stream().mapToInt(ActorCensus.Group::count).sum(),
                      groups.stream().map(ActorCensus.Group::program).sorted().toList(),
                      calls.getOrDefault(List.of(worker.node(), type), 0L))));
    }
    rows.sort(
        Comparator.comparingLong(ActorRow::calls)
            .reversed()
            .thenComparing(ActorRow::type)
            .thenComparing(ActorRow::node, ClusterState.BY_NAME));
    return List.copyOf(rows);
  }
}
