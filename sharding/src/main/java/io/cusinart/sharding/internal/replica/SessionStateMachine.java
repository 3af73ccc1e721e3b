package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.PassiveStateMachine;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.internal.directory.Epochs;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.internal.storage.CommandBatch.Command;
import io.cusinart.sharding.internal.storage.SnapshotBytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A user's state machine with the sessions of its clients: a command that arrives twice is applied
 * once and gets the same reply (thesis 6.3). Not thread-safe.
 *
 * <p>A snapshot is the time of the group, the time of the last search for idle sessions, the number
 * of sessions, each session, and then the user's snapshot.
 */
public final class SessionStateMachine {

  /** A session ends after this time without a command. No client repeats a command that long. */
  static final long MAX_IDLE_MILLIS = 600_000;

  private static final long SEARCH_INTERVAL_MILLIS = 30_000;

  /** Sessions that one entry can open: their numbers are that of the entry and a small one. */
  private static final long MAX_SESSIONS_PER_ENTRY = 1L << 20;

  /** Keeps the sessions of a group that was formed anew apart from those in its lost entries. */
  private static final long MAX_SESSIONS_PER_EPOCH = 1L << 56;

  private final Set<CommandId> skipped = new HashSet<>();
  private final Map<Long, ReplicatedSession> sessions = new TreeMap<>();
  private volatile ReplicatedStateMachine machine;
  private long timeMillis;
  private long searchedMillis;

  public SessionStateMachine(ReplicatedStateMachine machine) {
    this.machine = machine;
  }

  /** Starts over with an empty state machine. Skipped commands remain skipped. */
  void reset(ReplicatedStateMachine empty) {
    machine = empty;
    sessions.clear();
    timeMillis = 0;
    searchedMillis = 0;
  }

  /** Leaves out a command when its entry is applied again. */
  void skip(CommandId command) {
    skipped.add(command);
  }

  /** Returns the user's state machine if it is passive. Thread-safe. */
  @Nullable PassiveStateMachine passive() {
    return machine instanceof PassiveStateMachine primary ? primary : null;
  }

  /** Returns the time of the latest command. */
  long timeMillis() {
    return timeMillis;
  }

  /**
   * Applies the commands of an entry and returns their replies in order.
   *
   * @throws CommandFailure if the user's state machine throws
   */
  public List<ShardReply> apply(long index, long term, CommandBatch batch) {
    long first =
        Epochs.sessionPrefixOf(term) * MAX_SESSIONS_PER_EPOCH + index * MAX_SESSIONS_PER_ENTRY;
    timeMillis = Math.max(timeMillis, batch.timeMillis());
    if (timeMillis - searchedMillis >= SEARCH_INTERVAL_MILLIS) {
      searchedMillis = timeMillis;
      ReplicatedSession.removeIdle(sessions, timeMillis - MAX_IDLE_MILLIS);
    }
    var replies = new ArrayList<ShardReply>(batch.commands().size());
    for (Command each : batch.commands()) {
      var id = new CommandId(index, replies.size());
      try {
        replies.add(skipped.contains(id) ? refuse(each) : apply(first + id.position(), each));
      } catch (OutOfMemoryError ofThisNode) {
        throw ofThisNode;
      } catch (RuntimeException | Error thrown) {
        throw new CommandFailure(id, each.data(), thrown);
      }
    }
    return replies;
  }

  /** Refuses a skipped command, and the retries of its client. */
  private ShardReply refuse(Command command) {
    ReplicatedSession session = sessions.get(command.session());
    if (session != null) {
      session.advance(command.number() + 1, timeMillis);
    }
    return ShardReply.SessionEnded.INSTANCE;
  }

  private ShardReply apply(long position, Command command) {
    if (command.session() == CommandBatch.NO_SESSION) {
      return new ShardReply.Result(machine.apply(command.data(), timeMillis));
    }
    if (command.session() == CommandBatch.NEW_SESSION) {
      var opened = new ReplicatedSession();
      opened.lastActiveMillis = timeMillis;
      sessions.put(position, opened);
      return new ShardReply.SessionOpened(position);
    }
    ReplicatedSession session = sessions.get(command.session());
    if (session == null || command.number() < session.lowestOpen) {
      return ShardReply.SessionEnded.INSTANCE;
    }
    session.advance(command.lowestOpen(), timeMillis);
    byte[] reply = session.replyTo(command.number());
    if (reply == null) {
      reply = copyOf(machine.apply(command.data(), timeMillis));
      session.replies.put(command.number(), reply);
    }
    return new ShardReply.Result(copyOf(reply));
  }

  /**
   * Copies an array that the state machine, or a caller on this node, may change later. A careless
   * null is passed on, because an exception here would stop the shard.
   */
  static byte[] copyOf(byte[] data) {
    return data == null ? data : data.clone();
  }

  /** Answers a query. An exception of the user's state machine fails the stage. */
  CompletionStage<byte[]> query(byte[] query, long nowMillis) {
    long time = Math.max(timeMillis, nowMillis);
    try {
      return machine instanceof PassiveStateMachine passive
          ? passive.queryAsync(query, time).thenApply(SessionStateMachine::copyOf)
          : CompletableFuture.completedStage(copyOf(machine.query(query, time)));
    } catch (RuntimeException thrown) {
      return CompletableFuture.failedStage(thrown);
    }
  }

  CompletionStage<byte[]> watch(byte[] query) {
    try {
      return machine.watch(query);
    } catch (RuntimeException thrown) {
      return CompletableFuture.failedStage(thrown);
    }
  }

  Command prepare(Command command) {
    if (command.session() == CommandBatch.NEW_SESSION) {
      return command;
    }
    byte[] prepared = machine.prepare(command.data());
    return Arrays.equals(prepared, command.data()) ? command : command.withData(copyOf(prepared));
  }

  long sizeBytes() {
    return machine.sizeBytes();
  }

  Optional<byte[]> dueCommand(long nowMillis) {
    return machine.dueCommand(Math.max(timeMillis, nowMillis)).map(byte[]::clone);
  }

  public ReplicatedStateMachine.Snapshot snapshot() {
    long time = timeMillis;
    long searched = searchedMillis;
    var copies = new TreeMap<Long, ReplicatedSession>();
    sessions.forEach((id, session) -> copies.put(id, session.copy()));
    ReplicatedStateMachine.Snapshot rest = machine.snapshot();
    return target -> {
      var data = new DataOutputStream(target);
      data.writeLong(time);
      data.writeLong(searched);
      data.writeInt(copies.size());
      for (Map.Entry<Long, ReplicatedSession> each : copies.entrySet()) {
        data.writeLong(each.getKey());
        write(each.getValue(), data);
      }
      data.flush();
      rest.writeTo(target);
    };
  }

  private static void write(ReplicatedSession session, DataOutputStream target) throws IOException {
    target.writeLong(session.lastActiveMillis);
    target.writeLong(session.lowestOpen);
    target.writeInt(session.replies.size());
    for (Map.Entry<Long, byte[]> each : session.replies.entrySet()) {
      target.writeLong(each.getKey());
      target.writeInt(each.getValue().length);
      target.write(each.getValue());
    }
  }

  void restore(InputStream snapshot) throws IOException {
    var data = new DataInputStream(snapshot);
    timeMillis = data.readLong();
    searchedMillis = data.readLong();
    sessions.clear();
    for (int i = data.readInt(); i > 0; i--) {
      long id = data.readLong();
      sessions.put(id, readSession(data));
    }
    machine.restore(snapshot);
  }

  private static ReplicatedSession readSession(DataInputStream source) throws IOException {
    var session = new ReplicatedSession();
    session.lastActiveMillis = source.readLong();
    session.lowestOpen = source.readLong();
    for (int i = source.readInt(); i > 0; i--) {
      long number = source.readLong();
      session.replies.put(number, SnapshotBytes.read(source));
    }
    return session;
  }
}
