package io.cusinart.sharding.internal.protocol;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.sharding.internal.storage.RaftJournal;
import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.RaftMessage;
import io.cusinart.sharding.raft.RaftMessage.AppendEntries;
import io.cusinart.sharding.raft.RaftMessage.AppendReply;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;
import io.cusinart.sharding.raft.RaftMessage.RequestVote;
import io.cusinart.sharding.raft.RaftMessage.SnapshotReply;
import io.cusinart.sharding.raft.RaftMessage.TimeoutNow;
import io.cusinart.sharding.raft.RaftMessage.VoteReply;
import io.cusinart.sharding.raft.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the messages between the members of a group. All kinds share their fields: kind 1, term
 * 2, sender 3, round 4, numbers 5 to 7, flags 8 and 9, bytes 10, entries 11, configuration 12,
 * offset 13.
 */
final class RaftMessageCodec {

  private static final int REQUEST_VOTE = 1;
  private static final int VOTE_REPLY = 2;
  private static final int APPEND_ENTRIES = 3;
  private static final int APPEND_REPLY = 4;
  private static final int INSTALL_SNAPSHOT = 5;
  private static final int SNAPSHOT_REPLY = 6;
  private static final int TIMEOUT_NOW = 7;

  private static final byte[] NO_BYTES = {};

  private int kind;
  private long term;
  private long from;
  private long round;
  private long first;
  private long second;
  private long third;
  private boolean flag;
  private boolean otherFlag;
  private byte[] bytes = NO_BYTES;
  private byte[] configuration = NO_BYTES;
  private long offset;
  private final List<LogEntry> entries = new ArrayList<>();

  private RaftMessageCodec() {}

  static int sizeOf(RaftMessage message) {
    return switch (message) {
      case AppendEntries append ->
          64 + append.entries().stream().mapToInt(each -> each.data().length + 32).sum();
      case InstallSnapshot install -> 256 + install.data().length;
      default -> 64;
    };
  }

  static void write(RaftMessage message, ProtobufWriter target) {
    switch (message) {
      case RequestVote vote ->
          begin(REQUEST_VOTE, vote, 0, target)
              .number(5, vote.lastLogIndex())
              .number(6, vote.lastLogTerm())
              .flag(8, vote.preVote());
      case VoteReply reply ->
          begin(VOTE_REPLY, reply, 0, target).flag(8, reply.preVote()).flag(9, reply.granted());
      case AppendEntries append -> writeAppend(append, target);
      case AppendReply reply ->
          begin(APPEND_REPLY, reply, reply.round(), target)
              .number(5, reply.index())
              .flag(8, reply.success());
      case InstallSnapshot install ->
          begin(INSTALL_SNAPSHOT, install, install.round(), target)
              .number(5, install.snapshot().index())
              .number(6, install.snapshot().term())
              .number(7, install.snapshot().sizeBytes())
              .number(13, install.offset())
              .bytes(10, install.data())
              .bytes(12, install.snapshot().configuration().encode());
      case SnapshotReply reply ->
          begin(SNAPSHOT_REPLY, reply, reply.round(), target)
              .number(5, reply.index())
              .number(6, reply.offset());
      case TimeoutNow now -> begin(TIMEOUT_NOW, now, 0, target);
    }
  }

  private static ProtobufWriter begin(
      int kind, RaftMessage message, long round, ProtobufWriter target) {
    return target
        .number(1, kind)
        .number(2, message.term())
        .fixed(3, message.from())
        .number(4, round);
  }

  private static void writeAppend(AppendEntries append, ProtobufWriter target) {
    var _ =
        begin(APPEND_ENTRIES, append, append.round(), target)
            .number(5, append.prevLogIndex())
            .number(6, append.prevLogTerm())
            .number(7, append.leaderCommit());
    for (LogEntry each : append.entries()) {
      var _ = target.bytes(11, RaftJournal.encode(each));
    }
  }

  /** Reads a message. Returns null for a kind that only newer versions know. */
  static @Nullable RaftMessage read(ProtobufReader source) {
    var fields = new RaftMessageCodec();
    for (int field; (field = source.next()) != 0; ) {
      fields.readField(field, source);
    }
    return fields.toMessage();
  }

  private void readField(int field, ProtobufReader source) {
    switch (field) {
      case 1 -> kind = source.smallNumber();
      case 2 -> term = source.number();
      case 3 -> from = source.fixed();
      case 4 -> round = source.number();
      case 5 -> first = source.number();
      case 6 -> second = source.number();
      case 7 -> third = source.number();
      case 8 -> flag = source.flag();
      case 9 -> otherFlag = source.flag();
      case 10 -> bytes = source.bytes();
      case 11 -> entries.add(decodeEntry(source.bytes()));
      case 12 -> configuration = source.bytes();
      case 13 -> offset = source.number();
      default -> source.skip();
    }
  }

  private static LogEntry decodeEntry(byte[] encoded) {
    try {
      return RaftJournal.decode(encoded);
    } catch (RuntimeException malformed) {
      throw new ProtocolFailure("%d bytes that are no log entry".formatted(encoded.length));
    }
  }

  private @Nullable RaftMessage toMessage() {
    return switch (kind) {
      case REQUEST_VOTE -> new RequestVote(term, from, flag, first, second);
      case VOTE_REPLY -> new VoteReply(term, from, flag, otherFlag);
      case APPEND_ENTRIES ->
          new AppendEntries(term, from, round, first, second, third, List.copyOf(entries));
      case APPEND_REPLY -> new AppendReply(term, from, round, flag, first);
      case INSTALL_SNAPSHOT ->
          new InstallSnapshot(
              term,
              from,
              round,
              new SnapshotMetadata(first, second, decodeConfiguration(), third),
              offset,
              bytes);
      case SNAPSHOT_REPLY -> new SnapshotReply(term, from, round, first, second);
      case TIMEOUT_NOW -> new TimeoutNow(term, from);
      default -> null;
    };
  }

  private GroupConfiguration decodeConfiguration() {
    try {
      return GroupConfiguration.decode(configuration);
    } catch (IllegalArgumentException malformed) {
      throw new ProtocolFailure(String.valueOf(malformed.getMessage()));
    }
  }
}
