package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.raft.LogEntry;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The place of a command in the log. Immutable.
 *
 * <p>The decision to skip a command is logged as an entry of commands that holds this record in 12
 * bytes. No batch has that length, so a replica of an earlier release stops instead of diverging.
 *
 * @param position number of the command within its entry, from 0
 */
public record CommandId(long entry, int position) {

  private static final int BYTES = Long.BYTES + Integer.BYTES;

  byte[] encode() {
    return ByteBuffer.allocate(BYTES).putLong(entry).putInt(position).array();
  }

  /** Returns the command that an entry says to skip; null for any other entry. */
  static @Nullable CommandId skippedBy(LogEntry entry) {
    if (entry.kind() != LogEntry.Kind.COMMANDS || entry.data().length != BYTES) {
      return null;
    }
    ByteBuffer source = ByteBuffer.wrap(entry.data());
    return new CommandId(source.getLong(), source.getInt());
  }
}
