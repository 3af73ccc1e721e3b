package io.cusinart.cli.admin;

import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.core.internal.spawned.ActorCensus;
import io.cusinart.core.node.memory.MemoryReport;
import io.cusinart.core.node.memory.MemoryReport.Usage;
import io.cusinart.core.operator.OperatorClient;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** The use of the memory budgets of a cluster's nodes. Immutable. */
record MemoryList(List<MemoryReport> reports) {

  private static final double MIB = 1 << 20;

  private static final Comparator<Usage> BY_FULLNESS =
      Comparator.comparing(Usage::hasReplicas)
          .thenComparingLong(
              each -> each.hasReplicas() ? each.storedBytes() - each.limitBytes() : 0)
          .thenComparingLong(Usage::bufferBytes);

  /** Asks a node. One that is not a member reports nothing. */
  static MemoryList collect(OperatorClient client) {
    return new MemoryList(
        WorkerQueries.listOrEmpty(client, MemoryReport.SERVICE, MemoryReport[].class));
  }

  /** Returns a line for each service, about the node on which it has the least room. */
  List<String> summary() {
    var fullest = new TreeMap<String, Usage>();
    reports.stream()
        .flatMap(each -> each.services().stream())
        .forEach(each -> fullest.merge(each.service(), each, BinaryOperator.maxBy(BY_FULLNESS)));
    return fullest.values().stream().map(MemoryList::describe).toList();
  }

  /** Returns a line for each worker that has spawned actors. */
  List<String> actors() {
    return reports.stream()
        .sorted(Comparator.comparing(MemoryReport::node))
        .flatMap(each ->
            ActorCensus.describe(each.actors())
                .map(groups -> "spawned actors on %s: %s".formatted(each.node(), groups))
                .stream())
        .toList();
  }

  private static String describe(Usage usage) {
    String stored =
        String.format(
            Locale.ROOT,
            "%.1f of %.1f MiB stored, ",
            usage.storedBytes() / MIB,
            usage.limitBytes() / MIB);
    return String.format(
        Locale.ROOT,
        "memory of %s: %s%.1f MiB in buffers on %s",
        usage.service(),
        usage.hasReplicas() ? stored : "",
        usage.bufferBytes() / MIB,
        usage.allowance().node());
  }
}
