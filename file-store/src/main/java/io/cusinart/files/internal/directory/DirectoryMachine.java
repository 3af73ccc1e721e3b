package io.cusinart.files.internal.directory;

import io.cusinart.files.internal.directory.DirectoryCommand.Expire;
import io.cusinart.files.internal.directory.DirectoryReply.Refused;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import io.cusinart.sharding.ReplicatedStateMachine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** One shard of the directory as Raft replicates it. Called by one thread at a time. */
final class DirectoryMachine implements ReplicatedStateMachine {

  /** The version of the commands. */
  static final int VERSION = 2;

  private static final int SNAPSHOT_VERSION = 1;

  static final BinaryFormat<DirectoryCommand> COMMANDS = new BinaryFormat<>(DirectoryCommand.class);
  static final BinaryFormat<DirectoryQuery> QUERIES = new BinaryFormat<>(DirectoryQuery.class);
  static final BinaryFormat<DirectoryReply> REPLIES = new BinaryFormat<>(DirectoryReply.class);

  private static final BinaryFormat<ObjectDirectory.Image> IMAGES =
      new BinaryFormat<>(ObjectDirectory.Image.class);

  private ObjectDirectory directory = new ObjectDirectory(ObjectDirectory.Image.EMPTY);

  private interface Operation {
    DirectoryReply run() throws IOException;
  }

  @Override
  public byte[] apply(byte[] command, long timeMillis) {
    return reply(() -> directory.apply(COMMANDS.decode(command), timeMillis));
  }

  @Override
  public byte[] query(byte[] query, long timeMillis) {
    return reply(() -> new DirectoryQueries(directory).answer(QUERIES.decode(query)));
  }

  private static byte[] reply(Operation operation) {
    try {
      return REPLIES.encode(operation.run());
    } catch (RefusedException refused) {
      return REPLIES.encode(new Refused(refused.reason(), refused.text()));
    } catch (IOException _) {
      return REPLIES.encode(
          new Refused(Reason.INVALID, "the directory cannot read the request; upgrade all nodes"));
    }
  }

  @Override
  public Optional<byte[]> dueCommand(long timeMillis) {
    return directory.isExpiryDue(timeMillis)
        ? Optional.of(COMMANDS.encode(new Expire()))
        : Optional.empty();
  }

  @Override
  public long sizeBytes() {
    return directory.heapBytes();
  }

  @Override
  public Snapshot snapshot() {
    ObjectDirectory.Image image = directory.image();
    return target -> {
      var out = new DataOutputStream(new BufferedOutputStream(target));
      out.writeByte(SNAPSHOT_VERSION);
      IMAGES.write(image, out);
      out.flush();
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    var in = new DataInputStream(new BufferedInputStream(snapshot));
    int version = in.readUnsignedByte();
    if (version != SNAPSHOT_VERSION) {
      throw new IOException(
          "the directory's snapshot has version %s, but this node reads %s; upgrade it"
              .formatted(version, SNAPSHOT_VERSION));
    }
    directory = new ObjectDirectory(ObjectDirectory.Image.EMPTY); // Frees the heap first.
    directory = new ObjectDirectory(IMAGES.read(in));
  }
}
