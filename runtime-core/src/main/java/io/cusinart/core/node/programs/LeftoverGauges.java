package io.cusinart.core.node.programs;

import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;

/** The metric of leftovers, with a limited number of series for each kind. Not thread-safe. */
final class LeftoverGauges {
  static final int MAX_NAMED = 5;

  private record Labels(Leftover.Kind kind, String program, String source) {}

  private final Metrics metrics;
  private final Map<Labels, Registration> gauges = new HashMap<>();
  private volatile Map<Labels, Long> values = Map.of();

  LeftoverGauges(Metrics metrics) {
    this.metrics = metrics;
  }

  /** Replaces the series. Those beyond the first of a kind are added up under empty labels. */
  void update(List<Leftover> all, LongFunction<String> names) {
    var next = new HashMap<Labels, Long>();
    for (Leftover.Kind kind : Leftover.Kind.values()) {
      List<Leftover> found = all.stream().filter(each -> each.kind() == kind).toList();
      next.put(new Labels(kind, "", ""), Leftover.total(found.stream().skip(MAX_NAMED).toList()));
      found.stream()
          .limit(MAX_NAMED)
          .forEach(each ->
              next.merge(
                  new Labels(kind, names.apply(each.program()), LeftoverIssues.shortSourceOf(each)),
                  each.count(),
                  Long::sum));
    }
    values = next;
    gauges.forEach((labels, gauge) -> {
      if (!next.containsKey(labels)) {
        gauge.close();
      }
    });
    gauges.keySet().retainAll(next.keySet());
    next.keySet().forEach(labels -> gauges.computeIfAbsent(labels, this::register));
  }

  private Registration register(Labels labels) {
    return metrics.gauge(
        "cusinart_leftovers",
        "Tasks, threads and file descriptors that programs have left behind",
        () -> values.getOrDefault(labels, 0L).doubleValue(),
        "kind",
        labels.kind().name().toLowerCase(Locale.ROOT),
        "program",
        labels.program(),
        "source",
        labels.source());
  }
}
