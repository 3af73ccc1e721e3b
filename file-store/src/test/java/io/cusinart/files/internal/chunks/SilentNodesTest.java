package io.cusinart.files.internal.chunks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.PeerId;
import io.cusinart.files.internal.chunks.ChunkProtocol.Answer;
import io.cusinart.files.internal.chunks.ChunkProtocol.Call;
import io.cusinart.files.internal.chunks.ChunkProtocol.Verb;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests, in simulated time, that the store does not wait for a node that is paused or starting. */
final class SilentNodesTest {

  private static final ChunkId CHUNK = new ChunkId(1, 2, 3);
  private static final byte[] BLOCK = {7};
  private static final Duration SUSPICION = Duration.ofSeconds(3);
  private static final StorageReport REPORT =
      new StorageReport(1L << 40, 0, 1 << 20, 5_000, false, StorageReport.Findings.NONE);

  private final SimulatedCluster cluster = new SimulatedCluster(4, 1);
  private final ChunkPeers peers = new ChunkPeers(cluster.node(1).services(), Optional.empty());
  private final Map<PeerId, List<Call>> received = new HashMap<>();

  @AfterEach
  void close() {
    peers.close();
  }

  /** Lets the other three nodes serve chunks, and returns them. */
  private List<PeerId> startHolders() {
    List<SimulatedNode> holders = cluster.nodes().subList(1, 4);
    for (SimulatedNode each : holders) {
      var calls = new ArrayList<Call>();
      received.put(each.peer(), calls);
      var _ =
          each.services()
              .peers()
              .register(
                  ChunkProtocol.PROTOCOL,
                  (_, call) -> {
                    calls.add(call);
                    return CompletableFuture.completedStage(Answer.ok(BLOCK));
                  });
    }
    List<PeerId> ids = holders.stream().map(SimulatedNode::peer).toList();
    var _ = new ChunkUpload(peers, CHUNK, ids, 3).seal(BLOCK); // Opens the connections.
    received.values().forEach(List::clear);
    return ids;
  }

  private void after(Duration delay, Runnable action) {
    var _ = cluster.node(1).services().scheduler().after(delay, action);
  }

  private void pauseAndSuspectLater(SimulatedNode node) {
    node.pause();
    after(SUSPICION, node::suspect);
  }

  private StorageNodes startStore(int node) {
    return new StorageNodes(cluster.node(node).services(), () -> Optional.of(REPORT));
  }

  @Test
  void uploadDropsAHolderWhenItIsSuspected() {
    List<PeerId> holders = startHolders();
    pauseAndSuspectLater(cluster.node(3));

    ChunkLocation chunk = new ChunkUpload(peers, CHUNK, holders, 2).seal(BLOCK);

    assertThat(chunk.holders()).containsExactly("node-2", "node-4");
    assertThat(cluster.now()).isBetween(SUSPICION, SUSPICION.plusSeconds(1));
  }

  @Test
  void uploadWaitsForASuspectedHolderThatItNeeds() {
    List<PeerId> holders = startHolders().subList(0, 2);
    pauseAndSuspectLater(cluster.node(3));
    after(SUSPICION.multipliedBy(2), cluster.node(3)::resume);

    ChunkLocation chunk = new ChunkUpload(peers, CHUNK, holders, 2).seal(BLOCK);

    assertThat(chunk.holders()).containsExactly("node-2", "node-3");
  }

  /** Takes the real time for which a read waits for its turn. */
  @Test
  @Tag("long")
  void uploadQueuesLongerThanAReadForAHolderThatItNeeds() throws InterruptedException {
    PeerId busy = startHolders().getFirst();
    var read = new Call(Verb.READ, CHUNK, 0, 1, ChunkProtocol.NO_BYTES);
    assertThat(IntStream.range(0, 16).mapToObj(_ -> peers.call(busy, read)))
        .noneMatch(CompletableFuture::isDone);
    var upload =
        new FutureTask<>(() -> new ChunkUpload(peers, CHUNK, List.of(busy), 1).seal(BLOCK));
    Thread writer = Thread.ofPlatform().start(upload);
    try {
      for (int i = 0; i < 2; i++) {
        assertThat(peers.call(busy, read).join().reason()).isEqualTo("it does not keep up");
      }
    } finally {
      writer.interrupt();
      writer.join();
    }

    assertThat(upload.exceptionNow()).isInstanceOf(CancellationException.class);
  }

  /** Takes the real time for which a spare copy waits for its turn. */
  @Test
  @Tag("long")
  void uploadReturnsToABusyHolderWhenAnotherHasDied() {
    List<PeerId> holders = startHolders();
    var read = new Call(Verb.READ, CHUNK, 0, 1, ChunkProtocol.NO_BYTES);
    assertThat(IntStream.range(0, 16).mapToObj(_ -> peers.call(holders.getFirst(), read)))
        .noneMatch(CompletableFuture::isDone);
    cluster.node(3).kill();
    var upload = new ChunkUpload(peers, CHUNK, holders, 2);

    upload.write(BLOCK);
    upload.write(BLOCK);
    ChunkLocation chunk = upload.seal(BLOCK);

    assertThat(chunk.holders()).containsExactly("node-2", "node-4");
    assertThat(received.get(holders.getFirst()))
        .filteredOn(each -> each.verb() != Verb.READ)
        .extracting(each -> each.verb() + " at " + each.offset())
        .containsExactly("WRITE at 0", "WRITE at 1", "SEAL at 2");
  }

  @Test
  void downloadTurnsToAnotherHolderWhenItsSourceIsSuspected() {
    List<String> names = startHolders().stream().map(each -> each.id().value()).toList();
    PeerId source = peers.membersAmong(names, CHUNK.hash()).getFirst();
    pauseAndSuspectLater(cluster.node(2 + names.indexOf(source.id().value())));
    var directory = DirectoryClient.open(cluster.node(1).services(), SUSPICION, SUSPICION);

    var download = new ChunkDownload(peers, directory, new ChunkLocation(CHUNK, 1, names), 0, 1);

    assertThat(download.next()).isEqualTo(BLOCK);
    assertThat(cluster.now()).isBetween(SUSPICION, SUSPICION.plusSeconds(1));
  }

  @Test
  void callDoesNotQueueBehindThoseToASuspectedNode() {
    PeerId paused = startHolders().getFirst();
    var read = new Call(Verb.READ, CHUNK, 0, 1, ChunkProtocol.NO_BYTES);
    cluster.node(2).pause();
    cluster.node(2).suspect();
    cluster.advance(Duration.ofSeconds(1));

    var answers = IntStream.rangeClosed(0, 16).mapToObj(_ -> peers.call(paused, read)).toList();

    assertThat(answers.getLast().resultNow().reason()).contains("it is suspected");
  }

  @Test
  void storeDoesNotAwaitAWorkerThatHasRefused() {
    StorageNodes first = startStore(1);
    var _ = startStore(2);
    var _ = startStore(3);
    cluster.advance(Duration.ofSeconds(1));
    assertThat(first.all()).hasSize(3);
    assertThat(first.countAwaited()).isZero();

    var _ = startStore(4);
    cluster.advance(Duration.ofMillis(100));
    assertThat(first.all()).hasSize(4);
  }

  @Test
  void exchangeDoesNotWaitForASuspectedWorker() {
    List<StorageNodes> stores = IntStream.rangeClosed(1, 4).mapToObj(this::startStore).toList();
    cluster.advance(Duration.ofSeconds(1));
    pauseAndSuspectLater(cluster.node(2));
    cluster.advance(SUSPICION.plusSeconds(1));

    var exchange = stores.getFirst().exchange().toCompletableFuture();
    cluster.advance(Duration.ofMillis(100));

    assertThat(exchange).isDone();
  }
}
