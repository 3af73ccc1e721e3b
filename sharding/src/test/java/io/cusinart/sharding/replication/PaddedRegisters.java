package io.cusinart.sharding.replication;

import io.cusinart.sharding.ReplicatedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletionStage;

/** {@link Registers} whose snapshots grow by the command {@code pad BYTES}. Not thread-safe. */
final class PaddedRegisters implements ReplicatedStateMachine {

  private final Registers registers = new Registers();
  private int padding;

  @Override
  public byte[] apply(byte[] command, long timeMillis) {
    String[] words = Registers.text(command).split(" ", 3);
    if (!words[0].equals("pad")) {
      return registers.apply(command, timeMillis);
    }
    padding = Integer.parseInt(words[1]);
    return new byte[0];
  }

  /** Sets the size of a shard, by a command that is long enough to cause a snapshot. */
  static CompletionStage<byte[]> pad(RaftShards shards, int shard, int bytes) {
    return shards.execute(shard, Registers.bytes("pad " + bytes + " ".repeat(4_000)));
  }

  @Override
  public byte[] query(byte[] query, long timeMillis) {
    return registers.query(query, timeMillis);
  }

  @Override
  public long sizeBytes() {
    return padding > 0 ? padding : -1;
  }

  @Override
  public Snapshot snapshot() {
    int size = padding;
    Snapshot rest = registers.snapshot();
    return target -> {
      new DataOutputStream(target).writeInt(size);
      target.write(new byte[size]);
      rest.writeTo(target);
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    padding = new DataInputStream(snapshot).readInt();
    snapshot.skipNBytes(padding);
    registers.restore(snapshot);
  }
}
