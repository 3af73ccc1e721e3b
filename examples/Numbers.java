// Draws numbers from a state machine on three nodes of this JVM: ./cusinart submit examples/Numbers.java

// tag::program
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.sharding.*;
import io.cusinart.sharding.replication.RaftShards;

static class Sequence implements ReplicatedStateMachine {
  private long last;

  @Override
  public byte[] apply(byte[] command, long timeMillis) {
    return encode(++last);
  }

  @Override
  public byte[] query(byte[] query, long timeMillis) {
    return encode(last);
  }

  @Override
  public Snapshot snapshot() {
    byte[] copy = encode(last);
    return target -> target.write(copy);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    last = new DataInputStream(snapshot).readLong();
  }
}

static byte[] encode(long number) {
  return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
}

void main() {
  try (var cluster = Cusinart.local(3)) {
    List<RaftShards> onEachNode =
        cluster.nodes().stream()
            .map(node -> RaftShards.open(node.services(), "numbers", ShardSettings.DEFAULT, Sequence::new))
            .toList();
    for (RaftShards shards : onEachNode) {
      byte[] reply = Stages.join(shards.execute(0, new byte[0])); // an empty command to shard 0
      IO.println("number " + ByteBuffer.wrap(reply).getLong());
    }
  }
}
// end::program
