package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the transfer of state to a restarted node. */
final class StateTransferTest {

  private static final Replica.Location SET = new Replica.Location("set", true);
  private static final Duration LONG = Duration.ofSeconds(20);

  @TempDir private Path folder;

  private Replica replica() {
    return new Replica(true, Optional.of(folder), "a", InstantSource.system());
  }

  private static EntryKey element(int number) {
    return new EntryKey("set", 3, new EncodedValue(new byte[] {(byte) number}));
  }

  private static Bucket add(Replica replica, int number) {
    var _ =
        replica.update(
            SET,
            Consistency.local(),
            Optional.empty(),
            builder -> {
              builder.put(element(number), EncodedValue.EMPTY);
              return number;
            },
            _ -> {});
    return replica.bucketOf("set", true);
  }

  /** Other nodes reply at once, but the disk has not been read yet. */
  private record SlowDisk(Replica replica, Bucket known) implements ChangePropagator {

    @Override
    public void propagate(BucketSlot slot, Consistency level) {}

    @Override
    public void fetch(BucketSlot slot, Consistency level, CompletableFuture<Void> done) {
      replica.merge(slot, known, StateToken.NONE);
      done.complete(null);
    }

    @Override
    public Optional<RuntimeException> rejection(Consistency level) {
      return Optional.empty();
    }

    @Override
    public String timeoutReason() {
      return "";
    }
  }

  /**
   * Turns red when the transfer does not wait for the disk: writes that only it has would count as
   * removed.
   */
  @Test
  void restartedNodeKeepsWritesThatOnlyItsDiskHas() {
    Replica before = replica();
    Bucket known = add(before, 1);
    Bucket stored = add(before, 2);
    Replica restarted = replica();
    restarted.attachPropagator(new SlowDisk(restarted, known));
    BucketSlot slot = restarted.slot(BucketId.of("set", true).ordinal()).orElseThrow();

    var transfer =
        new StateTransfer(restarted, StateTransfer.ALL, restarted::adoptEarlierRuns, () -> false)
            .start(List.of(slot))
            .toCompletableFuture();
    slot.join(stored);
    slot.takeBatch(Consistency.local()).ifPresent(batch -> batch.done().complete(null));

    assertThat(transfer).succeedsWithin(LONG);
    assertThat(slot.bucket().get(element(1))).isPresent();
    assertThat(slot.bucket().get(element(2))).isPresent();
  }
}
