package io.cusinart.sharding.internal.protocol;

/** The reply of a node to a {@link ShardRequest}. Immutable. */
public sealed interface ShardReply {

  /** The reply of the state machine. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Result(byte[] data) implements ShardReply {}

  /** The session with which later commands are sent. */
  record SessionOpened(long session) implements ShardReply {}

  /**
   * The request was not carried out, because this node does not lead the shard.
   *
   * @param leader the member that leads as far as the node knows, or 0
   * @param term term of the shard in the node's {@code PartitionTable}, or 0; a caller whose table
   *     has an earlier one refreshes it
   */
  record NotLeader(long leader, long term) implements ShardReply {
    public NotLeader(long leader) {
      this(leader, 0);
    }
  }

  /** The leader changed while the command was under way; it may be carried out or not. */
  enum Unknown implements ShardReply {
    /** The only instance. */
    INSTANCE
  }

  /** The session ended, and the command was not carried out by this request. */
  enum SessionEnded implements ShardReply {
    /** The only instance. */
    INSTANCE
  }

  /** Too many commands wait; the request was not carried out. */
  enum Busy implements ShardReply {
    /** The only instance. */
    INSTANCE
  }
}
