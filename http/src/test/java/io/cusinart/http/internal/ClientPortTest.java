package io.cusinart.http.internal;

import static io.cusinart.http.internal.ExchangeState.BUSY;
import static io.cusinart.http.internal.ExchangeState.IDLE;
import static io.cusinart.http.internal.ExchangeState.QUIET;
import static io.cusinart.http.internal.ExchangeState.UNUSED;
import static io.cusinart.http.internal.ExchangeState.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.MemoryBudget;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The rules for the clients of two ports, on channels whose time the test advances. */
@Timeout(60)
final class ClientPortTest {

  private static final int MIB = 1 << 20;
  private static final int DESCRIPTORS = 40;

  private record Client(EmbeddedChannel channel, ClientConnection connection) {

    BufferLease lease() {
      return connection.lease();
    }

    boolean isOpen() {
      channel.runPendingTasks();
      return channel.isOpen();
    }

    void send() {
      channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
    }
  }

  private Runnable onLimitLookup = () -> {};
  private final ClientRegistry registry =
      new ClientRegistry(MemoryBudget.ofHeap(128 * MIB, this::spareBytes), DESCRIPTORS);
  private final ClientPort log = port("log");
  private final ClientPort kvs = port("kvs");
  private final List<Client> clients = new ArrayList<>();

  private long spareBytes() {
    onLimitLookup.run();
    return Long.MAX_VALUE;
  }

  private ClientPort port(String service) {
    return new ClientPort(
        registry,
        registry.accountOf(service),
        ConnectionSettings.defaults(),
        AllowedAccounts.own());
  }

  private Client connect(ClientPort port, ExchangeState state, int max) {
    var channel = new EmbeddedChannel();
    channel.freezeTime();
    clients.add(new Client(channel, port.admit(channel, max, state).orElseThrow()));
    return clients.getLast();
  }

  private Client holding(ClientPort port, ExchangeState state, long bytes) {
    Client client = connect(port, state, 100);
    assertThat(client.lease().add(bytes)).isTrue();
    return client;
  }

  /** Advances the time, while the given clients send a byte in each step. */
  private void pass(int seconds, Client... sending) {
    for (int step = 0; step < 2 * seconds; step++) {
      List.of(sending).stream().filter(Client::isOpen).forEach(Client::send);
      for (Client each : clients) {
        each.channel().advanceTimeBy(500, TimeUnit.MILLISECONDS);
        each.channel().runPendingTasks();
      }
    }
  }

  @AfterEach
  void closedConnectionsHoldNothing() {
    clients.forEach(each -> each.channel().finishAndReleaseAll());

    assertThat(registry.usedBytes()).isZero();
    assertThat(log.connections() + kvs.connections()).isZero();
  }

  @Test
  void onlyIdleAndStalledConnectionsHaveADeadline() {
    List.of(BUSY, QUIET, UNUSED, IDLE, WAITING).forEach(each -> connect(log, each, 100));
    Client slowHead = connect(log, IDLE, 100);
    Client slowBody = connect(log, WAITING, 100);

    pass(59, slowHead, slowBody);
    assertThat(clients).allMatch(Client::isOpen);
    pass(3, slowHead, slowBody);

    assertThat(clients)
        .map(Client::isOpen)
        .containsExactly(true, true, true, false, false, false, true);
  }

  @Test
  void transfersOfOnePortDoNotKeepTheClientsOfAnotherFromWorkingAhead() {
    holding(log, BUSY, 20 * MIB);

    assertThat(log.hasAmpleMemory()).isFalse();
    assertThat(kvs.hasAmpleMemory()).isTrue();
  }

  @Test
  void memoryThatIsRefusedIsNeverCounted() {
    holding(log, BUSY, 30 * MIB);
    var seenBytes = new ArrayList<Long>();
    MemoryBudget.Buffers account = registry.accountOf("log");
    onLimitLookup = () -> seenBytes.add(account.usedBytes());

    assertThat(holding(log, BUSY, 0).lease().tryAdd(12 * MIB)).isFalse();

    assertThat(seenBytes).containsOnly(30L * MIB);
  }

  @Test
  void clientThatHasDisconnectedGetsNoMemory() {
    Client gone = holding(log, BUSY, MIB);

    gone.channel().finishAndReleaseAll();

    assertThat(gone.lease().tryAdd(MIB)).isFalse();
    assertThat(gone.lease().acquire(MIB, Duration.ofSeconds(1))).isCompletedWithValue(false);
  }

  @Test
  void stalledClientOfAnotherPortLosesItsMemoryOnlyWhenItIsNeeded() {
    Client stalled = holding(kvs, WAITING, 12 * MIB);
    Client sending = holding(kvs, WAITING, 8 * MIB);
    Client served = holding(log, BUSY, 8 * MIB);
    pass(5, sending);
    assertThat(stalled.isOpen()).isTrue();

    assertThat(holding(log, BUSY, 8 * MIB).isOpen()).isTrue();

    assertThat(List.of(stalled, sending, served))
        .map(Client::isOpen)
        .containsExactly(false, true, true);
  }

  @Test
  void clientThatSendsAByteNowAndThenLosesItsMemory() {
    Client slow = holding(log, WAITING, 30 * MIB);
    pass(11, slow);

    holding(log, BUSY, 8 * MIB);

    assertThat(slow.isOpen()).isFalse();
  }

  /** Adds a transfer of 1 MiB that has run at this rate, and that has never stalled. */
  private Client transferring(int seconds, long bytesPerSecond) {
    Client client = holding(log, WAITING, MIB);
    client.lease().measureLag(TimeUnit.SECONDS.toNanos(seconds), seconds * bytesPerSecond);
    return client;
  }

  @Test
  void newestLaggingTransfersMakeRoomForAnother() {
    Client fast = transferring(3, 2 * MIB);
    List<Client> lagging =
        IntStream.range(0, 23).mapToObj(each -> transferring(30 - each, 100_000)).toList();
    assertThat(registry.findIssue()).isEmpty();

    assertThat(connect(log, BUSY, 100).lease().acquire(MIB, Duration.ofDays(1)))
        .isCompletedWithValue(true);

    assertThat(fast.isOpen()).isTrue();
    assertThat(lagging.subList(0, 21)).allMatch(Client::isOpen);
    assertThat(lagging.getLast().isOpen()).isFalse();
    assertThat(registry.findIssue().orElseThrow().text()).contains("slow clients", "-Xmx");
  }

  @Test
  void laggingTransfersKeepTheirShareSoThatTheyFinish() {
    IntStream.range(0, 20).forEach(_ -> transferring(30, 100_000));
    holding(log, BUSY, 4 * MIB);

    assertThat(connect(log, BUSY, 100).lease().acquire(MIB, Duration.ZERO).join()).isFalse();

    assertThat(clients).allMatch(Client::isOpen);
    assertThat(registry.findIssue()).isPresent();
  }

  @Test
  void fullPortEndsItsNewestLaggingRequestIfNoneHasStalled() {
    Client fast = transferring(3, 2 * MIB);
    Client committing = transferring(3, 100_000);
    committing.connection().setState(BUSY);
    assertThat(log.revokeIdlestRequest()).isFalse();
    Client older = transferring(30, 100_000);
    Client newer = transferring(3, 100_000);

    assertThat(log.revokeIdlestRequest()).isTrue();

    assertThat(List.of(fast, older, newer)).map(Client::isOpen).containsExactly(true, true, false);
  }

  @Test
  void fullBudgetAdmitsShortRequestsAndOneLargeOneOfEachPort() {
    holding(kvs, BUSY, kvs.limitBytes());

    assertThat(connect(kvs, BUSY, 100).lease().tryAdd(MIB)).isFalse();
    assertThat(connect(kvs, BUSY, 100).lease().tryAdd(1_000)).isTrue();
    assertThat(connect(log, BUSY, 100).lease().tryAdd(4 * MIB)).isTrue();
    assertThat(connect(log, BUSY, 100).lease().tryAdd(4 * MIB)).isFalse();
  }

  @Test
  void transferWaitsUntilAnotherHasEnded() {
    Client first = holding(log, BUSY, 24 * MIB);
    CompletableFuture<Boolean> late = connect(log, BUSY, 100).lease().acquire(MIB, Duration.ZERO);
    CompletableFuture<Boolean> patient =
        connect(log, BUSY, 100).lease().acquire(MIB, Duration.ofDays(1));
    assertThat(late.join()).isFalse();
    assertThat(patient).isNotDone();

    var _ = first.channel().close();

    assertThat(patient.join()).isTrue();
    assertThat(registry.usedBytes()).isEqualTo(MIB);
  }

  @Test
  void fullPortReplacesItsOldestIdleConnectionButNoActiveSession() {
    Client session = connect(kvs, QUIET, 3);
    Client older = connect(kvs, IDLE, 3);
    pass(1);
    Client newer = connect(kvs, IDLE, 3);

    connect(kvs, BUSY, 3);
    assertThat(List.of(older, newer)).map(Client::isOpen).containsExactly(false, true);
    connect(kvs, BUSY, 3);
    assertThat(kvs.admit(new EmbeddedChannel(), 3, BUSY)).isEmpty();
    pass(61);
    assertThat(session.isOpen()).isTrue();

    connect(kvs, BUSY, 3);
    assertThat(session.isOpen()).isFalse();
  }

  @Test
  void allPortsTogetherLeaveTheReserveOfDescriptors() {
    IntStream.range(0, 2 * DESCRIPTORS).forEach(_ -> connect(log, IDLE, 100));

    assertThat(connect(kvs, BUSY, 100).isOpen()).isTrue();

    assertThat(clients).filteredOn(Client::isOpen).hasSize(DESCRIPTORS);
  }
}
