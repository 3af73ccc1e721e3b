package io.cusinart.core.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.SharedHandle;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three workers read a value of a thin client, over connections whose faults the test decides. */
@Tag("cluster")
@Tag("client")
@Timeout(120)
final class ValueRelayTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int SIZE = 2_000_000;

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private static Cusinart client;

  private final ObservedValues owner = new ObservedValues(client);
  private final List<ObservedValues> workers =
      cluster.nodes().stream().map(ObservedValues::new).toList();
  private final ObservedValues first = workers.getFirst();
  private final Payload value = noise(SIZE);
  private final SharedHandle<?> handle = owner.values.shareEncoded(value);

  @BeforeAll
  static void startCluster() {
    cluster = Cusinart.local(3);
    client = Cusinart.connect(cluster.nodes().getFirst().self().address());
    await().atMost(PATIENCE).until(() -> client.nodes().available().size() == 3);
  }

  @AfterAll
  static void stopCluster() {
    client.close();
    cluster.close();
  }

  @AfterEach
  void unregister() {
    owner.close();
    workers.forEach(ObservedValues::close);
  }

  private static Payload noise(int size) {
    byte[] bytes = new byte[size];
    new Random(1).nextBytes(bytes);
    return new Payload(bytes);
  }

  private Payload read(ObservedValues worker) {
    return worker.values.getEncoded(client.self().id().value(), handle.id());
  }

  private CompletableFuture<Payload> startReading(ObservedValues worker) {
    return CompletableFuture.supplyAsync(() -> read(worker), Thread::startVirtualThread);
  }

  private void assertThatAllRead(List<ObservedValues> readers) {
    assertThat(readers.stream().map(this::startReading).toList())
        .allSatisfy(reading -> assertThat(Stages.join(reading)).isEqualTo(value));
  }

  /** Lets the first worker get only its first chunk until the returned future is completed. */
  private CompletableFuture<Boolean> holdFirstWorker() {
    var gate = new CompletableFuture<Boolean>();
    first.link =
        (request, _, call) ->
            request.position() == 0
                ? call.apply(request)
                : gate.thenCompose(_ -> call.apply(request));
    return gate;
  }

  @Test
  void theOwnerSendsAValueOnceToWorkersThatReadTogether() {
    assertThatAllRead(workers);

    assertThat(owner.sentBytes).hasValue(SIZE);
  }

  @Test
  void theOwnerSendsAValueOnceToWorkersThatReadInTurn() {
    workers.forEach(worker -> assertThat(read(worker)).isEqualTo(value));

    assertThat(owner.sentBytes).hasValue(SIZE);
  }

  @Test
  void aSmallValueComesFromItsOwner() {
    try (var small = owner.values.shareEncoded(noise(100_000))) {
      workers.forEach(each -> each.values.getEncoded(client.self().id().value(), small.id()));
    }

    assertThat(owner.sentBytes).hasValue(300_000);
  }

  @Test
  void aRelayPassesOnWhatItHasAndIsReplacedIfItsDownloadFails() {
    CompletableFuture<Boolean> gate = holdFirstWorker();
    CompletableFuture<Payload> failing = startReading(first);
    await().atMost(PATIENCE).until(() -> owner.sentBytes.get() > 0);
    long chunk = owner.sentBytes.get();
    var others = workers.stream().skip(1).map(this::startReading).toList();
    await().atMost(PATIENCE).until(() -> first.sentBytes.get() == 2 * chunk);

    gate.completeExceptionally(new RuntimeFailure.Invalid("given up"));

    assertThatThrownBy(() -> Stages.join(failing)).hasMessage("given up");
    assertThat(others).allSatisfy(reading -> assertThat(Stages.join(reading)).isEqualTo(value));
    assertThat(owner.sentBytes).hasValue(SIZE);
  }

  @Test
  void theReadersOfARelayThatIsGoneCauseOneMoreUpload() {
    read(first);
    first.close();

    assertThatAllRead(workers.subList(1, 3));

    assertThat(owner.sentBytes).hasValue(2L * SIZE);
  }

  @Test
  void aClosedValueIsServedNeitherByItsOwnerNorByARelay() {
    read(first);

    handle.close();

    ObservedValues second = workers.get(1);
    assertThatThrownBy(() -> read(second)).hasMessageContaining("was closed by its owner");
    var request = SharedMessage.read(handle.id(), 0, 1);
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThatThrownBy(() -> Stages.join(second.call(first, request)))
                .isInstanceOf(RuntimeFailure.Invalid.class));
  }

  @Test
  void aSlowLinkCarriesEachByteOnceEvenIfItsConnectionBreaksLate() {
    int bytesPerSecond = 1_000;
    var broken = new AtomicBoolean();
    first.link =
        (request, timeout, call) -> {
          if (request.position() > SIZE / 2 && !broken.getAndSet(true)) {
            first.skip(Duration.ofMinutes(1));
            return CompletableFuture.failedStage(new RuntimeFailure.Indeterminate("broken"));
          }
          return call.apply(request)
              .thenApply(reply -> {
                Duration transfer = Duration.ofSeconds(reply.bytes().size() / bytesPerSecond);
                first.skip(transfer);
                if (transfer.compareTo(timeout) > 0) {
                  throw new RuntimeFailure.Indeterminate("late");
                }
                return reply;
              });
        };

    assertThat(read(first)).isEqualTo(value);

    assertThat(owner.sentBytes).hasValue(SIZE);
  }

  @Test
  void aSilentOwnerIsGivenUp() {
    var calls = new AtomicInteger();
    first.link =
        (_, _, _) -> {
          calls.incrementAndGet();
          first.skip(Duration.ofMinutes(20));
          return CompletableFuture.failedStage(new RuntimeFailure.Indeterminate("silent"));
        };

    assertThatThrownBy(() -> read(first))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessage(
            "a shared value cannot be fetched from its owner %s: silent",
            client.self().id().value());
    assertThat(calls).hasValue(2);
  }

  @Test
  void theOldestCopiesAreDroppedAtTheLimit() {
    var copies = new RelayedCopies(client.services().scheduler(), 2L * SIZE);
    for (long id = 1; id <= 3; id++) {
      RelayedCopies.Copy copy = copies.begin("owner", id);
      copy.advance(value.array(), SIZE);
      copy.end();
    }

    assertThat(LongStream.of(1, 2, 3).mapToObj(id -> copies.answer(SharedMessage.read(id, 0, 1))))
        .map(reply -> Stages.join(reply).isPresent())
        .containsExactly(false, true, true);
  }
}
