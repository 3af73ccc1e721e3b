package io.cusinart.core.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.monitoring.MemberProfile;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Leases over real connections, between nodes whose membership the test decides. */
@Timeout(120)
class LeaseServiceTest {
  private static final MemberProfile PROFILE = new MemberProfile(1_000, 0, 1_000);
  private static final Set<String> ROLES = Set.of(MemberRoles.LEASES, PROFILE.toRole());
  private static final TransportSettings TRANSPORT = NodeSettings.defaults().kernel().transport();

  private record Worker(
      NodeInfo info, NodeManager nodes, LeaseService service, BlockingQueue<Fact> published) {}

  private record Client(
      long incarnation, NodeManager nodes, LeaseClient lease, BlockingQueue<List<Fact>> facts) {
    Client listed() {
      lease.whenListed().toCompletableFuture().join();
      return this;
    }

    Throwable failure() {
      return lease
          .whenListed()
          .handle((_, failed) -> failed.getCause())
          .toCompletableFuture()
          .join();
    }
  }

  private final List<Runnable> cleanups = new ArrayList<>();
  private final List<Worker> workers = new ArrayList<>();
  private long incarnations;

  @AfterEach
  void close() {
    cleanups.reversed().forEach(Runnable::run);
  }

  private StreamManager startStreams(TransportSettings settings) {
    StreamManager streams = StreamManager.start(settings, "127.0.0.1");
    cleanups.add(streams::close);
    return streams;
  }

  private NodeInfo describe(String name, StreamManager streams, boolean worker) {
    String address = "127.0.0.1:" + streams.address().getPort();
    return new NodeInfo(new NodeId(name), ++incarnations, address, Set.of(), worker, NodeState.UP);
  }

  private Worker addWorker(String name, TransportSettings settings) {
    StreamManager streams = startStreams(settings);
    var nodes = new NodeManager();
    var service = new LeaseService("test", streams, nodes, () -> Duration.ofHours(1), false);
    cleanups.add(service::close);
    var worker =
        new Worker(describe(name, streams, true), nodes, service, new LinkedBlockingQueue<>());
    workers.add(worker);
    nodes.register(worker.info(), "", ROLES);
    service.attach(worker.info(), worker.published()::add, () -> "leader:1");
    for (Worker each : workers) {
      nodes.register(each.info(), "", ROLES);
      each.nodes().register(worker.info(), "", ROLES);
    }
    return worker;
  }

  private Worker addWorker(String name) {
    return addWorker(name, TRANSPORT);
  }

  private Client connect(String name, Optional<String> cluster, String seed) {
    StreamManager streams = startStreams(TRANSPORT);
    NodeInfo self = describe(name, streams, false);
    var nodes = new NodeManager();
    var facts = new LinkedBlockingQueue<List<Fact>>();
    LeaseClient lease =
        LeaseClient.start(
            new LeaseClient.Candidate(
                cluster, self, PROFILE, List.of(seed), false, Duration.ofMinutes(1)),
            new LeaseClient.Parts(streams, nodes, all -> facts.add(List.copyOf(all))));
    cleanups.add(() -> lease.close().toCompletableFuture().join());
    return new Client(self.incarnation(), nodes, lease, facts);
  }

  private Client connect(String name, Worker seed) {
    return connect(name, Optional.empty(), seed.info().address());
  }

  private static void await(NodeManager nodes, BooleanSupplier condition) {
    var met = new CompletableFuture<Boolean>();
    try (var _ =
        nodes.onChange(_ -> {
          if (condition.getAsBoolean()) {
            met.complete(true);
          }
        })) {
      assertThat(met.join()).isTrue();
    }
  }

  @Test
  void clientThatKnowsOneWorkerIsListedByAllUntilItSaysGoodbye() {
    Worker a = addWorker("a");
    Worker b = addWorker("b");

    Client client = connect("c", a).listed();
    await(client.nodes(), () -> client.nodes().isUp(b.info().incarnation()));

    assertThat(client.lease().cluster()).isEqualTo("test");
    assertThat(client.lease().leader()).isEqualTo("leader:1");
    assertThat(client.nodes().isMember(client.incarnation())).isTrue();
    assertThat(client.nodes().profileOf(b.info().incarnation())).contains(PROFILE);
    assertThat(b.nodes().leaseOf(client.incarnation())).contains(Duration.ofHours(1));
    assertThat(b.nodes().hasMemberWithoutProfile()).isFalse();
    assertThat(b.nodes().neighborsOf(b.info().incarnation()))
        .containsExactly(a.info().incarnation());

    assertThat(client.lease().close().toCompletableFuture().join()).isFalse();
    workers.forEach(each -> await(each.nodes(), () -> !each.nodes().isThin(client.incarnation())));
  }

  @Test
  void clientFollowsWorkersAndOtherClientsThatComeAndGo() {
    Worker a = addWorker("a");
    Client client = connect("c", a).listed();

    Worker b = addWorker("b");
    Client other = connect("d", b).listed();
    await(client.nodes(), () -> client.nodes().isUp(b.info().incarnation()));
    await(client.nodes(), () -> client.nodes().isThin(other.incarnation()));

    a.service().detach();
    other.lease().close();
    await(client.nodes(), () -> !client.nodes().isThin(other.incarnation()));
    await(client.nodes(), () -> client.nodes().nameOf(a.info().incarnation()).isEmpty());
    assertThat(client.lease().whenEnded().toCompletableFuture()).isNotDone();
  }

  @Test
  void factsReachTheClientBeforeItStartsAndItsOwnReachTheWorker() throws InterruptedException {
    Worker a = addWorker("a");
    var setting = new Fact.SharedSetting("cusinart::x", "1", 5, "ada");
    var draining = new Fact.OfNode(77, true, 2, 1_000);
    a.service().setFacts(List.of(draining, setting));

    Client client = connect("c", a).listed();
    assertThat(client.facts().poll()).containsExactly(draining, setting);

    var foreign = new Fact.ForeignClass(a.info().incarnation(), 42);
    client.lease().publish(draining);
    client.lease().publish(foreign);
    assertThat(a.published().take()).isEqualTo(foreign);
    a.service().setFacts(List.of(foreign));
    assertThat(client.facts().take()).containsExactly(foreign);
  }

  @Test
  void nameInUseIsRefusedUntilItsHolderHasLeft() {
    Worker a = addWorker("a");
    Client first = connect("c", a).listed();

    assertThat(connect("c", a).failure())
        .isInstanceOfSatisfying(
            LeaseRefusedException.class,
            refused -> assertThat(refused.kind()).isEqualTo(LeaseRefusedException.Kind.NAME_TAKEN));

    first.lease().close();
    await(a.nodes(), () -> !a.nodes().isThin(first.incarnation()));
    assertThat(a.nodes().isThin(connect("c", a).listed().incarnation())).isTrue();
  }

  @Test
  void seedOrWorkerWithoutLeasesRequiresMembership() {
    NodeInfo old = describe("old", startStreams(TRANSPORT), true);
    Worker a = addWorker("a");
    a.nodes().register(old, "");
    a.service().attach(a.info(), _ -> {}, () -> "");

    assertThat(connect("c", Optional.empty(), old.address()).failure())
        .isInstanceOf(LeaseRefusedException.class)
        .hasMessage("the node at %s grants no leases", old.address());
    assertThat(connect("d", a).failure())
        .isInstanceOf(LeaseRefusedException.class)
        .hasMessage("worker old grants no leases");
  }

  @Test
  void clientStartsOnlyIfAllWorkersAreOfItsReleaseOrOfANeighbor() {
    Worker a = addWorker("a");
    NodeInfo old = describe("old", startStreams(TRANSPORT), true);
    a.nodes().register(old, "", Set.of(MemberRoles.LEASES, "cusinart-name-old"));
    a.service().attach(a.info(), _ -> {}, () -> "");

    assertThat(connect("c", a).failure())
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll(
            "cannot join node old at", "upgrade the cluster to release 15 first");

    a.nodes()
        .register(old, "", Set.of(MemberRoles.LEASES, "cusinart-name-old", "cusinart-protocol-15"));
    a.service().attach(a.info(), _ -> {}, () -> "");
    Client client = connect("d", a).listed();
    assertThat(a.nodes().snapshot())
        .filteredOn(each -> each.info().incarnation() == client.incarnation())
        .singleElement()
        .matches(each -> each.roles().contains("cusinart-protocol-16"));
  }

  @Test
  void refusalsNameTheSeedAndTheReason() {
    Worker a = addWorker("a", TRANSPORT.withMaxAccepted(LeaseTable.CONNECTIONS_PER_LEASE));
    StreamManager gone = startStreams(TRANSPORT);
    String nobody = describe("gone", gone, true).address();
    connect("c", a).listed();

    assertThat(connect("d", a).failure())
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("the limit for cusinart.transport.max-accepted = 4");
    assertThat(connect("e", Optional.of("other"), a.info().address()).failure())
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("it belongs to cluster test, not to other");
    gone.close();
    assertThat(connect("f", Optional.empty(), nobody).failure())
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("no node answers at " + nobody + " (connection refused); check that");
  }

  @Test
  void abandonedLeaseCountsAsLost() {
    Worker a = addWorker("a");
    Client client = connect("c", a).listed();

    client.lease().abandon();

    assertThat(client.lease().whenEnded().toCompletableFuture().join()).isTrue();
    assertThat(client.nodes().isCurrent()).isFalse();
    await(a.nodes(), () -> !a.nodes().isThin(client.incarnation()));
  }

  @Test
  void debugAgentsAreRecognized() {
    assertThat(List.of("-agentlib:jdwp=server=y", "-Xrunjdwp:server=y", "-agentpath:/j/libjdwp.so"))
        .allMatch(each -> LeaseClient.hasDebugAgent(List.of("-Xmx1g", each)));
    assertThat(LeaseClient.hasDebugAgent(List.of("-javaagent:idea_rt.jar", "-Djdwp=1"))).isFalse();
  }
}
