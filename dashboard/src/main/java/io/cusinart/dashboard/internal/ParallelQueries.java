package io.cusinart.dashboard.internal;

import io.cusinart.dashboard.internal.AdminClient.QueryException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends a query to several nodes concurrently, so that silent ones delay it only once. */
final class ParallelQueries {

  /** A query to one node. */
  interface Query<R> {
    R sendTo(NodeRow node) throws QueryException;
  }

  private ParallelQueries() {}

  /** Returns the replies in the order of the nodes, without those that have failed. Blocks. */
  static <R> Map<NodeRow, R> askAll(List<NodeRow> nodes, Query<R> query) {
    List<CompletableFuture<Optional<R>>> pending =
        nodes.stream()
            .map(node ->
                CompletableFuture.supplyAsync(() -> ask(node, query), Thread::startVirtualThread))
            .toList();
    var replies = new LinkedHashMap<NodeRow, R>();
    for (int i = 0; i < nodes.size(); i++) {
      NodeRow node = nodes.get(i);
      pending.get(i).join().ifPresent(reply -> replies.put(node, reply));
    }
    return replies;
  }

  private static <R> Optional<R> ask(NodeRow node, Query<R> query) {
    try {
      return Optional.of(query.sendTo(node));
    } catch (QueryException _) {
      return Optional.empty();
    }
  }
}
