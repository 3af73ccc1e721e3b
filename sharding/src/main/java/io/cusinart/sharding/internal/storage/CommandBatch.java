package io.cusinart.sharding.internal.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands of one log entry. Immutable.
 *
 * <p>On disk and in messages: the time (8 bytes), then for each command its session, its number,
 * the lowest number that the session still waits for (8 bytes each), its length (4 bytes) and its
 * bytes; all big-endian.
 *
 * @param timeMillis time of the group, which never goes backwards
 */
public record CommandBatch(long timeMillis, List<Command> commands) {

  /** Session of a command that a leader made itself; it is never repeated. */
  public static final long NO_SESSION = 0;

  /** Session of a command that opens a session; its reply is the number of the new one. */
  public static final long NEW_SESSION = -1;

  static final int OVERHEAD_BYTES = 3 * Long.BYTES + Integer.BYTES;

  /** A command with what is needed to carry it out at most once. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Command(long session, long number, long lowestOpen, byte[] data) {

    public Command withData(byte[] newData) {
      return new Command(session, number, lowestOpen, newData);
    }

    public int sizeBytes() {
      return OVERHEAD_BYTES + data.length;
    }
  }

  public byte[] encode() {
    int size = 0;
    for (Command each : commands) {
      size += each.sizeBytes();
    }
    ByteBuffer target = ByteBuffer.allocate(Long.BYTES + size).putLong(timeMillis);
    for (Command each : commands) {
      target.putLong(each.session).putLong(each.number).putLong(each.lowestOpen);
      target.putInt(each.data.length).put(each.data);
    }
    return target.array();
  }

  /**
   * Decodes a batch.
   *
   * @throws IllegalArgumentException if the bytes are malformed
   */
  public static CommandBatch decode(byte[] encoded) {
    ByteBuffer source = ByteBuffer.wrap(encoded);
    requireRemaining(source, Long.BYTES);
    long timeMillis = source.getLong();
    var commands = new ArrayList<Command>();
    while (source.hasRemaining()) {
      requireRemaining(source, OVERHEAD_BYTES);
      long session = source.getLong();
      long number = source.getLong();
      long lowestOpen = source.getLong();
      int length = source.getInt();
      requireRemaining(source, length);
      byte[] data = new byte[length];
      source.get(data);
      commands.add(new Command(session, number, lowestOpen, data));
    }
    return new CommandBatch(timeMillis, commands);
  }

  private static void requireRemaining(ByteBuffer source, int bytes) {
    if (bytes < 0 || bytes > source.remaining()) {
      throw new IllegalArgumentException(
          "a batch of commands is malformed: %d bytes are needed where %d remain"
              .formatted(bytes, source.remaining()));
    }
  }
}
