package io.cusinart.dashboard.internal;

import io.cusinart.core.operator.history.InputTime;
import io.cusinart.core.operator.history.TimelinePage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The reply to {@code /api/trace}: the timeline in Chrome's Trace Event Format. Immutable. A worker
 * is a process, and a row of attempts that do not overlap is a thread.
 *
 * <p>If the trace may lack attempts of a worker, the name of that process and {@code
 * otherData.incompleteWorkers} say so. The trace has neither exception messages nor values of
 * inputs.
 */
record ChromeTrace(Coverage otherData, List<Event> traceEvents) {

  /**
   * The attempts that the file has, which viewers show as its metadata.
   *
   * @param incompleteWorkers those of which it may lack attempts
   */
  record Coverage(String description, List<String> incompleteWorkers) {
    static Coverage of(List<String> incomplete) {
      String whole = "The attempts of the last ten minutes. A batch of inputs is one event.";
      return new Coverage(
          incomplete.isEmpty()
              ? whole
              : whole
                  + " This is a sample: it lacks attempts of "
                  + String.join(", ", incomplete)
                  + ".",
          incomplete);
    }
  }

  /**
   * One event, with the names that the format prescribes.
   *
   * @param ph M for the name of a process, or X for an attempt
   * @param ts the start in microseconds since the epoch
   * @param dur the duration in microseconds
   */
  record Event(
      String ph,
      String name,
      String cat,
      int pid,
      int tid,
      long ts,
      long dur,
      Map<String, Object> args) {}

  /** Converts the attempts. Workers are numbered in the order of their names. */
  static ChromeTrace of(List<Bar> bars, List<String> incompleteWorkers) {
    Map<String, List<Bar>> byNode = bars.stream().collect(Collectors.groupingBy(Bar::node));
    var events = new ArrayList<Event>();
    int pid = 0;
    for (String node : byNode.keySet().stream().sorted(ClusterState.BY_NAME).toList()) {
      pid++;
      String name = incompleteWorkers.contains(node) ? node + " (a sample of its attempts)" : node;
      events.add(new Event("M", "process_name", "__metadata", pid, 0, 0, 0, Map.of("name", name)));
      events.addAll(eventsOf(byNode.getOrDefault(node, List.of()), pid));
    }
    return new ChromeTrace(Coverage.of(incompleteWorkers), List.copyOf(events));
  }

  /** Viewers nest or drop events that overlap on a thread, so each takes the first free row. */
  private static List<Event> eventsOf(List<Bar> bars, int pid) {
    var events = new ArrayList<Event>();
    var rowEnds = new ArrayList<Long>();
    for (Bar bar : bars.stream().sorted(Comparator.comparingLong(Bar::start)).toList()) {
      long start = bar.start() * 1_000;
      long micros = Math.max(1, Math.round(bar.millis() * 1_000));
      int row = 0;
      while (row < rowEnds.size() && rowEnds.get(row) > start) {
        row++;
      }
      if (row == rowEnds.size()) {
        rowEnds.add(start + micros);
      } else {
        rowEnds.set(row, start + micros);
      }
      events.add(
          new Event("X", nameOf(bar), bar.state(), pid, row + 1, start, micros, detailsOf(bar)));
    }
    return events;
  }

  private static String nameOf(Bar bar) {
    InputTime input = bar.input();
    return input == null || input.job().isEmpty() ? bar.work().code().computation() : input.job();
  }

  private static Map<String, Object> detailsOf(Bar bar) {
    var details = new LinkedHashMap<String, Object>();
    details.put("task", bar.work().task());
    details.put("attempt", bar.work().attempt());
    details.put("elements", bar.work().elements());
    details.put("computation", bar.work().code().computation());
    details.put("state", bar.state());
    InputTime input = bar.input();
    if (input != null) {
      details.put("input", input.input());
      details.put("inputTask", input.task());
      details.put("inputMillis", input.micros() / 1_000.0);
    }
    TimelinePage.Failure failure = bar.failure();
    if (failure != null) {
      details.put("failure", failure.type());
      details.put("failedTask", failure.task());
    }
    return details;
  }
}
