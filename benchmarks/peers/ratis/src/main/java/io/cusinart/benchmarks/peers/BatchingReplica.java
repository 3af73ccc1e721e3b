package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.RaftPeer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Batching by the rule of this project, for a system that has none: commands that arrive while two
 * entries are under way share the next one. Thread-safe.
 */
final class BatchingReplica implements RaftPeer.Replica {

  private static final int MAX_UNDER_WAY = 2;
  private static final int MAX_COMMANDS = 64 * 1_024 / RaftPeer.COMMAND_BYTES;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Waiting(byte[] command, CompletableFuture<Void> reply) {}

  private final RaftPeer.Replica target;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private int underWay;

  BatchingReplica(RaftPeer.Replica target) {
    this.target = target;
  }

  @Override
  public boolean leads() {
    return target.leads();
  }

  @Override
  public CompletionStage<?> submit(byte[] command) {
    var added = new Waiting(command, new CompletableFuture<>());
    synchronized (this) {
      waiting.add(added);
    }
    send(takeBatch(0));
    return added.reply;
  }

  private synchronized List<Waiting> takeBatch(int ended) {
    underWay -= ended;
    if (waiting.isEmpty() || underWay == MAX_UNDER_WAY) {
      return List.of();
    }
    underWay++;
    return Stream.generate(waiting::remove).limit(Math.min(MAX_COMMANDS, waiting.size())).toList();
  }

  private void send(List<Waiting> batch) {
    if (batch.isEmpty()) {
      return;
    }
    ByteBuffer entry = ByteBuffer.allocate(batch.size() * RaftPeer.COMMAND_BYTES);
    batch.forEach(each -> entry.put(each.command));
    var _ =
        target
            .submit(entry.array())
            .whenComplete((_, failed) -> {
              send(takeBatch(1));
              for (Waiting each : batch) {
                if (failed == null) {
                  each.reply.complete(null);
                } else {
                  each.reply.completeExceptionally(failed);
                }
              }
            });
  }
}
