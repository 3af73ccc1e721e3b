package io.cusinart.cli.admin;

import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.core.internal.blocks.BlockUsage;
import io.cusinart.core.operator.OperatorClient;
import java.util.List;
import java.util.Locale;

/** The shared results on a cluster's workers. Immutable. */
record SharedResultList(List<BlockUsage> workers) {

  private static final double MIB = 1 << 20;

  /** Asks a node. One that is not a member reports nothing. */
  static SharedResultList collect(OperatorClient client) {
    return new SharedResultList(
        WorkerQueries.listOrEmpty(client, BlockUsage.SERVICE, BlockUsage[].class));
  }

  /** Returns a line for each worker that holds results, or has spilled or fetched any. */
  List<String> summary() {
    return workers.stream()
        .filter(each -> each.memoryBytes() + each.spilledBytes() + each.fetchedBytes() > 0)
        .map(SharedResultList::describe)
        .toList();
  }

  private static String describe(BlockUsage usage) {
    return String.format(
        Locale.ROOT,
        "shared results on %s: %.1f MiB in memory, %.1f MiB on disk; since its start %.1f MiB spilled, %.1f MiB fetched",
        usage.node(),
        usage.memoryBytes() / MIB,
        usage.diskBytes() / MIB,
        usage.spilledBytes() / MIB,
        usage.fetchedBytes() / MIB);
  }
}
