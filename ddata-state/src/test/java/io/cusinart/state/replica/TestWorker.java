package io.cusinart.state.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.Stages;
import io.cusinart.api.state.Consistency;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.DotValue.Count;
import io.cusinart.state.crdt.EntryKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A replica with its service, whose transfers a test starts one by one. Requests are encoded as on
 * the wire. Not thread-safe.
 */
final class TestWorker {
  static final Duration MARGIN = Duration.ofSeconds(10);

  final Replica replica;
  final ReplicaSweeper sweeper;
  final PeerId id;

  /** The bytes of the requests to this worker, and of its replies. */
  final AtomicLong bytes = new AtomicLong();

  private final PeerService service;
  private final Map<TestWorker, ReplicaLink> links = new HashMap<>();

  TestWorker(long incarnation, Optional<Path> folder, InstantSource clock) {
    id = new PeerId(new NodeId("node-" + incarnation), incarnation);
    replica = new Replica(false, folder, id.toString(), clock);
    replica.slots().forEach(replica::open);
    sweeper = new ReplicaSweeper(replica, MARGIN);
    service = new PeerService(replica, () -> true, () -> false, _ -> Optional.empty());
  }

  private <M> M overTheWire(MessageCodec<M> codec, M message) {
    ByteBuf target = Unpooled.buffer();
    codec.write(message, new ProtobufWriter(target));
    assertThat(target.readableBytes()).isLessThan(PeerWire.MOST);
    bytes.addAndGet(target.readableBytes());
    return Objects.requireNonNull(codec.read(new ProtobufReader(ByteBufUtil.getBytes(target))));
  }

  CompletionStage<ReplicaReply> serve(PeerRequest request) {
    return service
        .onRequest(id, overTheWire(PeerWire.PROTOCOL.requests(), request))
        .thenApply(reply -> overTheWire(PeerWire.PROTOCOL.replies(), reply));
  }

  ReplicaLink linkTo(PeerReplica peer) {
    return new ReplicaLink(
        peer,
        new ChangeSender(replica, id.incarnation(), peer, () -> 0, _ -> {}),
        new ReplicaRepair(replica, peer, new TransferTurns(replica)));
  }

  ReplicaLink linkTo(TestWorker other) {
    return links.computeIfAbsent(other, _ -> linkTo(new PeerReplica(other.id, other::serve)));
  }

  /** Sends the deltas, and returns false if they leave a gap. */
  boolean sendTo(TestWorker other) {
    replica.log().seal();
    return Stages.join(linkTo(other).sender().send());
  }

  void repairFrom(TestWorker other) {
    Stages.join(linkTo(other).repair().repair());
  }

  /** Sends the deltas, and lets the other worker close a gap. */
  void replicateTo(TestWorker other) {
    if (!sendTo(other)) {
      other.repairFrom(this);
    }
  }

  void passCountsTo(TestWorker heir) {
    replica.close();
    heir.repairFrom(this);
    Stages.join(heir.serve(new PeerRequest.Retire(replica.retired().release())));
  }

  void update(String name, Optional<Duration> timeToLive, Consumer<DeltaBuilder> change) {
    var _ =
        replica.update(
            new Replica.Location(name, false),
            Consistency.local(),
            timeToLive,
            builder -> {
              change.accept(builder);
              return true;
            },
            _ -> {});
  }

  void increment(String name, long by, Optional<Duration> timeToLive) {
    update(name, timeToLive, builder -> builder.increment(new EntryKey(name, 2), by));
  }

  void increment(String name, long by) {
    increment(name, by, Optional.empty());
  }

  void delete(String name) {
    update(name, Optional.empty(), builder -> builder.removeAll(name));
  }

  Bucket bucket(String name) {
    return replica.bucketOf(name, false);
  }

  List<Write> counts(String name) {
    return bucket(name).get(new EntryKey(name, 2)).map(DotStore::writes).orElse(List.of());
  }

  long sum(String name) {
    return counts(name).stream().mapToLong(each -> ((Count) each.content()).value()).sum();
  }
}
