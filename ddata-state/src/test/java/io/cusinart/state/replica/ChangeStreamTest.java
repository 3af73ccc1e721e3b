package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Stages;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the numbered changes between two replicas, and the repair of gaps. */
final class ChangeStreamTest {
  private final TestWorker writer = new TestWorker(1, Optional.empty(), InstantSource.system());
  private final TestWorker reader = new TestWorker(2, Optional.empty(), InstantSource.system());

  private static EntryKey entry(int number) {
    return new EntryKey("map", 4, new EncodedValue(ByteBuffer.allocate(4).putInt(number).array()));
  }

  private void put(int from, int to, int size) {
    var value = new EncodedValue(new byte[size]);
    writer.update(
        "map",
        Optional.empty(),
        builder -> IntStream.range(from, to).forEach(i -> builder.put(entry(i), value)));
  }

  private boolean readerHasAll() {
    return reader.replica.changes().has(1, writer.replica.changes().lastChange());
  }

  @Test
  void onlyTheChangesAreSent() {
    put(0, 500, 1_000);
    writer.replicateTo(reader);
    reader.bytes.set(0);

    put(7, 8, 10);
    assertThat(readerHasAll()).isFalse();
    writer.sendTo(reader);

    assertThat(readerHasAll()).isTrue();
    assertThat(reader.bucket("map")).isEqualTo(writer.bucket("map"));
    assertThat(reader.bytes).hasValueLessThan(200);
  }

  @Test
  void bucketAboveTheSizeOfAMessageArrivesInParts() {
    reader.repairFrom(writer);
    put(0, 400, 16_000);

    assertThat(writer.sendTo(reader)).isFalse();
    assertThat(readerHasAll()).isFalse();
    reader.repairFrom(writer);

    assertThat(readerHasAll()).isTrue();
    assertThat(reader.bucket("map")).isEqualTo(writer.bucket("map"));
  }

  @Test
  void repairFindsChangesThatAddNoDotWithoutSendingKnownValues() {
    put(0, 500, 1_000);
    writer.increment("visits", 1);
    reader.repairFrom(writer);
    writer.bytes.set(0);

    writer.update("map", Optional.empty(), builder -> builder.remove(entry(7)));
    writer.increment("visits", 1);
    reader.repairFrom(writer);

    assertThat(reader.bucket("map")).isEqualTo(writer.bucket("map"));
    assertThat(reader.sum("visits")).isEqualTo(2);
    assertThat(writer.bytes).hasValueLessThan(500);
  }

  @Test
  void workerThatFallsBehindTheLogConfirmsNothingBeforeItsRepair() {
    reader.repairFrom(writer);
    writer.increment("visits", 1);
    for (int i = 0; i < 20; i++) {
      put(0, 32, 16_000);
      writer.replica.log().seal();
    }

    assertThat(writer.sendTo(reader)).isFalse();
    assertThat(reader.bytes).hasValueLessThan(ChangeLog.MAX_BYTES);
    reader.repairFrom(writer);

    assertThat(writer.sendTo(reader)).isTrue();
    assertThat(reader.sum("visits")).isOne();
  }

  @Test
  void workerThatStaysBehindIsReportedUntilItHasCaughtUp() {
    reader.repairFrom(writer);
    writer.increment("visits", 1);
    long number = writer.replica.changes().lastChange();
    ReplicaLink link = writer.linkTo(reader);

    assertThat(link.findLag(number, 0)).isEmpty();
    assertThat(link.findLag(number, ReplicaLink.MAX_LAG.toNanos()))
        .get()
        .asString()
        .startsWith("node-2 has not caught up with the state of this node for 30 s");
    writer.sendTo(reader);
    assertThat(link.findLag(number, ReplicaLink.MAX_LAG.toNanos())).isEmpty();
  }

  @Test
  void handoverWaitsForAWorkerThatIsStartingItsState() {
    writer.increment("visits", 1);
    var refusals = new AtomicInteger(5);
    Function<PeerRequest, CompletionStage<ReplicaReply>> starting =
        request -> {
          if (refusals.getAndDecrement() > 0) {
            return CompletableFuture.completedStage(ReplicaReply.refused("not yet"));
          }
          reader.repairFrom(writer);
          return reader.serve(request);
        };
    ReplicaLink link = writer.linkTo(new PeerReplica(reader.id, starting));

    writer.replica.close();
    Stages.join(new StateHandover(writer.replica, List.of(link), _ -> true).start());
    link.close();

    assertThat(reader.sum("visits")).isOne();
  }

  /** Workers of different releases compare these values. */
  @Test
  void digestOfABucketNeverChanges() {
    var builder = new DeltaBuilder(Bucket.EMPTY, new DeltaBuilder.Author(5, 0, "a", 1_000, 2_000));
    builder.increment(new EntryKey("visits", 2), 3);

    assertThat(BucketDigests.of(builder.delta())).isEqualTo(0xfd4db6ce9e0da833L);
  }
}
