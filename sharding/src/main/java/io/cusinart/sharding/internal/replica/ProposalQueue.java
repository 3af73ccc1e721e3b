package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.protocol.SizeLimits;
import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.internal.storage.CommandBatch.Command;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * The commands that a leader has accepted. Those that arrive while two appends are under way go
 * into the next one together, so that a busy group writes few large entries. Not thread-safe.
 */
final class ProposalQueue {

  private static final int MAX_APPENDS_UNDER_WAY = 2;
  private static final int MAX_APPEND_BYTES = 512 * 1_024;
  private static final int MAX_ENTRY_BYTES = 64 * 1_024;
  private static final int MAX_WAITING = 10_000;
  private static final long MAX_WAITING_BYTES = 16L << 20;

  private record Proposal(Command command, CompletableFuture<ShardReply> reply) {}

  private record ProposedEntry(long index, List<Proposal> proposals) {}

  private final int maxEntryBytes;
  private final Queue<Proposal> waiting = new ArrayDeque<>();
  private final Queue<ProposedEntry> underWay = new ArrayDeque<>();

  /** The last index of each append under way. */
  private final Queue<Long> appends = new ArrayDeque<>();

  private long waitingBytes;

  ProposalQueue(boolean batching) {
    this.maxEntryBytes = batching ? MAX_ENTRY_BYTES : 0;
  }

  void add(Command command, CompletableFuture<ShardReply> reply) {
    if (waiting.size() >= MAX_WAITING || waitingBytes >= MAX_WAITING_BYTES) {
      reply.complete(ShardReply.Busy.INSTANCE);
    } else {
      waiting.add(new Proposal(command, reply));
      waitingBytes += command.sizeBytes();
    }
  }

  /** Returns whether more entries may be proposed now. */
  boolean isReady() {
    return !waiting.isEmpty() && appends.size() < MAX_APPENDS_UNDER_WAY;
  }

  /** Takes the data of the next entries, which the caller appends at this index. */
  List<byte[]> takeEntries(long firstIndex, long timeMillis) {
    var entries = new ArrayList<byte[]>();
    long before = waitingBytes;
    while (!waiting.isEmpty() && before - waitingBytes < MAX_APPEND_BYTES) {
      entries.add(new CommandBatch(timeMillis, takeCommands(firstIndex + entries.size())).encode());
    }
    appends.add(firstIndex + entries.size() - 1);
    return entries;
  }

  private List<Command> takeCommands(long index) {
    var proposals = new ArrayList<Proposal>();
    var commands = new ArrayList<Command>();
    int size = 0;
    do {
      Proposal next = waiting.remove();
      proposals.add(next);
      commands.add(next.command);
      size += next.command.sizeBytes();
    } while (!waiting.isEmpty() && size + waiting.element().command.sizeBytes() <= maxEntryBytes);
    waitingBytes -= size;
    underWay.add(new ProposedEntry(index, proposals));
    return commands;
  }

  /** Passes on the replies of an entry, if this leader has proposed it. */
  void complete(long index, List<ShardReply> replies) {
    if (underWay.isEmpty() || underWay.element().index != index) {
      return;
    }
    if (appends.element() == index) {
      var _ = appends.remove();
    }
    List<Proposal> proposals = underWay.remove().proposals;
    for (int i = 0; i < proposals.size(); i++) {
      SizeLimits.complete(proposals.get(i).reply, replies.get(i));
    }
  }

  /** Ends all commands, since this node leads no longer. */
  void fail(long leader) {
    for (ProposedEntry entry; (entry = underWay.poll()) != null; ) {
      entry.proposals.forEach(each -> each.reply.complete(ShardReply.Unknown.INSTANCE));
    }
    for (Proposal each; (each = waiting.poll()) != null; ) {
      each.reply.complete(new ShardReply.NotLeader(leader));
    }
    appends.clear();
    waitingBytes = 0;
  }
}
