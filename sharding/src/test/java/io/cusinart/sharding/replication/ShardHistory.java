package io.cusinart.sharding.replication;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.sharding.linearizability.LinearizabilityChecker;
import io.cusinart.sharding.linearizability.Model;
import io.cusinart.sharding.linearizability.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The operations of many clients on {@link Registers}, to be checked for linearizability. Each text
 * is written once. Commands that failed as unavailable must never have taken effect, so they are
 * left out. Thread-safe.
 */
public final class ShardHistory {

  private static final Model MODEL =
      (state, request) -> {
        String[] parts = request.split(" ", 2);
        return switch (parts[0]) {
          case "read" -> new Model.Step(state, state);
          case "append" -> new Model.Step(state + parts[1], state + parts[1]);
          default -> new Model.Step(parts[1], "done");
        };
      };

  private final LongSupplier clock;
  private final Map<String, List<Operation>> operations = new TreeMap<>();
  private int unavailable;
  private int unknown;

  /** Creates an empty history with a clock that all clients share. */
  public ShardHistory(LongSupplier clock) {
    this.clock = clock;
  }

  /** Carries out {@code append TEXT}, {@code write TEXT} or {@code read} on a register. */
  CompletionStage<Boolean> run(ReplicatedShards shards, String name, String request) {
    return record(name, request, _ -> send(shards, name, request).thenApply(Registers::text));
  }

  /** Sends an operation without recording it. */
  public static CompletionStage<byte[]> send(ReplicatedShards shards, String name, String request) {
    byte[] key = Registers.bytes(name);
    int shard = shards.shardOf(key);
    String[] parts = request.split(" ", 2);
    return parts[0].equals("read")
        ? shards.query(shard, key)
        : shards.execute(shard, Registers.bytes(parts[0] + " " + name + " " + parts[1]));
  }

  /** Records an operation that is carried out in another way. */
  public CompletionStage<Boolean> record(
      String name, String request, Function<String, CompletionStage<String>> send) {
    Operation open = begin(name, request);
    return send.apply(name)
        .handle((reply, failure) -> {
          end(name, open, reply, failure);
          return failure == null;
        });
  }

  /** Adds an operation that another process has timed. */
  public synchronized void add(String name, Operation operation) {
    operations.computeIfAbsent(name, _ -> new ArrayList<>()).add(operation);
  }

  /** Notes the operation before it is sent: its client may die without a reply. */
  private synchronized Operation begin(String name, String request) {
    Operation open = Operation.withoutReply(clock.getAsLong(), request);
    operations.computeIfAbsent(name, _ -> new ArrayList<>()).add(open);
    return open;
  }

  private synchronized void end(
      String name, Operation open, @Nullable String reply, @Nullable Throwable failure) {
    List<Operation> list = operations.getOrDefault(name, List.of());
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (reply != null) {
      var _ = list.remove(open);
      list.add(new Operation(open.invoked(), clock.getAsLong(), open.request(), reply));
    } else if (cause instanceof RuntimeFailure.Unavailable) {
      var _ = list.remove(open);
      unavailable++;
    } else {
      unknown++;
    }
  }

  /**
   * Leaves out the operations without a reply whose text no reply shows: they may never have taken
   * effect, and would only make the search longer.
   */
  private static boolean isLinearizable(List<Operation> history) {
    String shown =
        history.stream()
            .map(Operation::reply)
            .filter(Objects::nonNull)
            .collect(Collectors.joining(" "));
    List<Operation> relevant =
        history.stream()
            .filter(each -> each.reply() != null || shown.contains(textOf(each.request())))
            .toList();
    return LinearizabilityChecker.isLinearizable(relevant, "", MODEL);
  }

  /** Returns the number of operations on a register that have no reply yet, or never get one. */
  synchronized long open(String name) {
    return operations.getOrDefault(name, List.of()).stream()
        .filter(each -> each.reply() == null)
        .count();
  }

  /** Returns the text that a command writes; that of a read never occurs. */
  private static String textOf(String request) {
    return request.substring(request.indexOf(' ') + 1);
  }

  /** Returns the registers whose history is impossible. */
  public synchronized List<String> violations() {
    return operations.entrySet().stream()
        .filter(each -> !isLinearizable(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the number of operations with a reply. */
  public synchronized int completed() {
    return (int)
        operations.values().stream()
            .flatMap(List::stream)
            .filter(each -> each.reply() != null)
            .count();
  }

  @Override
  public synchronized String toString() {
    return "%d completed, %d unknown, %d unavailable".formatted(completed(), unknown, unavailable);
  }
}
