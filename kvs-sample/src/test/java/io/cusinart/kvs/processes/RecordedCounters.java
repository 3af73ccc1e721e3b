package io.cusinart.kvs.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsValue;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.StoreClient;
import io.cusinart.sharding.linearizability.LinearizabilityChecker;
import io.cusinart.sharding.linearizability.Model;
import io.cusinart.sharding.linearizability.Operation;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Counters in a store, with the history of a Java client's calls to them. Thread-safe. */
final class RecordedCounters implements AutoCloseable {

  private static final String ABSENT = "0";

  private final KvsClient client;
  private final Map<Bytes, Queue<Operation>> histories = new ConcurrentHashMap<>();

  RecordedCounters(KvsClient client) {
    this.client = client;
  }

  CompletableFuture<Long> increment(Bytes key) {
    return call(key, "increment", () -> client.increment(key, 1));
  }

  CompletableFuture<Boolean> delete(Bytes key) {
    return call(key, "delete", () -> client.delete(key));
  }

  CompletableFuture<String> get(Bytes key) {
    return call(
        key,
        "get",
        () -> client.get(key).thenApply(value -> value.map(KvsValue::text).orElse(ABSENT)));
  }

  /** Records a call, unless the client reports that it has changed nothing. */
  private <T> CompletableFuture<T> call(Bytes key, String name, Supplier<CompletionStage<T>> call) {
    Queue<Operation> history = histories.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>());
    long invoked = System.nanoTime();
    return call.get()
        .whenComplete((result, failure) -> {
          if (failure == null) {
            history.add(new Operation(invoked, System.nanoTime(), name, String.valueOf(result)));
          } else if (StoreClient.causeOf(failure) instanceof RuntimeFailure.Indeterminate) {
            history.add(Operation.withoutReply(invoked, name));
          }
        })
        .toCompletableFuture();
  }

  private static Model.Step apply(String state, String name) {
    String next = Long.toString(Long.parseLong(state) + 1);
    return switch (name) {
      case "increment" -> new Model.Step(next, next);
      case "delete" -> new Model.Step(ABSENT, Boolean.toString(!state.equals(ABSENT)));
      default -> new Model.Step(state, state);
    };
  }

  /** Checks that the history of each counter is linearizable. */
  @Override
  public void close() {
    assertThat(histories.values())
        .isNotEmpty()
        .allMatch(
            each ->
                LinearizabilityChecker.isLinearizable(
                    List.copyOf(each), ABSENT, RecordedCounters::apply),
            "linearizable");
  }
}
