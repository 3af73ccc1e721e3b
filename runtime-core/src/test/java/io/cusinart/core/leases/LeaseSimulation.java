package io.cusinart.core.leases;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseMessage.Refused;
import io.cusinart.core.leases.LeaseMessage.Request;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.membership.monitoring.MemberProfile;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The real decisions of workers and clients on {@link SimulatedHosts}. The test decides the
 * membership, which each worker learns after its own delay. The rules that hold under all faults
 * are checked at each change.
 */
final class LeaseSimulation {
  static final Duration REMOVE_AFTER = Duration.ofSeconds(20);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final MemberProfile PROFILE = new MemberProfile(1_000, 0, 1_000);

  final SimulatedHosts hosts;
  final List<Worker> members = new ArrayList<>();

  private final Map<String, Worker> byAddress = new HashMap<>();
  private final Map<Long, Worker> byIncarnation = new HashMap<>();
  private final Set<String> workerRoles;
  private long incarnations;

  LeaseSimulation(Random random, int workers) {
    this(random, workers, Set.of());
  }

  LeaseSimulation(Random random, int workers, Set<String> furtherRoles) {
    this.workerRoles = new HashSet<>(furtherRoles);
    workerRoles.addAll(Set.of(MemberRoles.LEASES, PROFILE.toRole()));
    this.hosts = new SimulatedHosts(random);
    IntStream.range(0, workers).forEach(each -> startWorker("w" + each));
    runFor(1);
  }

  void runFor(double seconds) {
    hosts.runFor(Duration.ofMillis((long) (seconds * 1_000)));
  }

  Worker worker(int index) {
    return members.get(index);
  }

  /** Starts a worker at the address {@code NAME:1}. */
  Worker startWorker(String name) {
    var worker = new Worker(describe(name, true));
    members.add(worker);
    byAddress.put(worker.info.address(), worker);
    byIncarnation.put(worker.info.incarnation(), worker);
    members.forEach(worker::register);
    members.forEach(each -> each.learn(() -> each.register(worker)));
    worker.grantor.setSource(
        new ViewPublisher.Source(worker.info.incarnation(), worker.published::add, () -> ""));
    return worker;
  }

  /** Removes a worker from the cluster; it learns that itself if it is alive. */
  void remove(Worker worker) {
    members.forEach(each -> each.learn(() -> each.nodes.forget(worker.info.incarnation())));
    members.remove(worker);
  }

  private NodeInfo describe(String name, boolean worker) {
    return new NodeInfo(
        new NodeId(name), ++incarnations, name + ":1", Set.of(), worker, NodeState.UP);
  }

  Client startClient(String name, boolean debugged, String... seeds) {
    return new Client(describe(name, false), debugged, List.of(seeds));
  }

  /** Returns the members that are alive and list a client. */
  List<Worker> listing(Client client) {
    return members.stream().filter(each -> !each.host.isDead() && each.lists(client)).toList();
  }

  /** One incarnation of a worker. */
  final class Worker {
    final NodeInfo info;
    final SimulatedHosts.Host host = hosts.addHost();
    final NodeManager nodes = new NodeManager();
    final List<Fact> published = new ArrayList<>();
    final LeaseGrantor grantor;

    /** The time after which this worker learns of a change of the members. */
    Duration staleness = Duration.ZERO;

    /** The number of further connections that a load balancer before this worker closes. */
    int closedConnections;

    private final Set<Long> everListed = new HashSet<>();
    private final Set<Long> dropped = new HashSet<>();
    private long learnsNanos;
    private boolean changesPending;

    Worker(NodeInfo info) {
      this.info = info;
      var terms = new LeaseTable.Terms("test", () -> REMOVE_AFTER, () -> 1_024);
      this.grantor = LeaseGrantor.create(terms, nodes, hosts::nanoTime, this::call);
      host.every(LeaseTable.TICK, grantor::tick);
      var _ = nodes.onChange(this::onNodesChanged);
    }

    boolean lists(Client client) {
      return nodes.isThin(client.info.incarnation());
    }

    private void register(Worker member) {
      nodes.register(member.info, "", workerRoles);
    }

    private void learn(Runnable change) {
      learnsNanos = Math.max(learnsNanos, hosts.nanoTime() + staleness.toNanos());
      host.after(Duration.ofNanos(learnsNanos - hosts.nanoTime()), change);
    }

    private void onNodesChanged(List<NodeInfo> known) {
      Set<Long> clients =
          known.stream()
              .map(NodeInfo::incarnation)
              .filter(nodes::isThin)
              .collect(Collectors.toSet());
      assertThat(Collections.disjoint(clients, dropped)).as("an end is final").isTrue();
      everListed.addAll(clients);
      everListed.stream().filter(each -> !clients.contains(each)).forEach(dropped::add);
      if (!changesPending) {
        changesPending = true;
        host.after(
            grantor.views().delay(),
            () -> {
              changesPending = false;
              grantor.onNodesChanged();
            });
      }
    }

    private void call(
        PeerId peer,
        LeaseInquiries.Inquiry inquiry,
        Consumer<Optional<LeaseInquiries.Answer>> then) {
      Worker other = requireNonNull(byIncarnation.get(peer.incarnation()));
      var reply = new CompletableFuture<Optional<LeaseInquiries.Answer>>();
      var _ = reply.thenAccept(then);
      host.after(CALL_TIMEOUT, () -> reply.complete(Optional.empty()));
      if (hosts.connects(host, other.host)) {
        other.host.after(
            hosts.latency(),
            () -> {
              if (other.nodes.isMember(info.incarnation())) {
                LeaseInquiries.Answer answer = other.grantor.inquiries().answer(inquiry);
                if (hosts.connects(other.host, host)) {
                  host.after(hosts.latency(), () -> reply.complete(Optional.of(answer)));
                }
              }
            });
      }
    }

    private void accept(SimulatedHosts.End end, Request request) {
      long client = request.client().incarnation();
      Optional<Refused> refusal = grantor.table().check(request, Optional.empty());
      if (refusal.isPresent()) {
        end.sendLast(refusal.get());
        return;
      }
      end.listen(
          LeaseTimes.lengthOf(request.debugged(), REMOVE_AFTER),
          message -> grantor.table().onMessage(client, end, message),
          reset -> grantor.table().onClosed(client, end, reset));
      grantor.table().grant(request, Optional.empty(), end);
    }
  }

  /** One incarnation of a client. */
  final class Client implements LeaseHolder.Actions {
    final NodeInfo info;
    final SimulatedHosts.Host host = hosts.addHost();
    final NodeManager nodes = new NodeManager();
    final LeaseHolder holder;
    List<Fact> facts = List.of();
    boolean listed;
    Optional<String> loss = Optional.empty();
    Optional<RuntimeException> startFailure = Optional.empty();

    /** The members that this client has forgotten at some time. */
    final Set<Long> forgottenMembers = new HashSet<>();

    private final List<String> seeds;
    private Set<Long> workers = Set.of();

    Client(NodeInfo info, boolean debugged, List<String> seeds) {
      this.info = info;
      this.seeds = seeds;
      var candidate =
          new LeaseClient.Candidate(
              Optional.empty(), info, PROFILE, seeds, false, Duration.ofSeconds(30));
      this.holder = new LeaseHolder(candidate, debugged, nodes, hosts::nanoTime, this);
      var _ = nodes.onChange(this::onNodesChanged);
      host.after(Duration.ZERO, holder::askSeeds);
      host.every(LeaseHolder.TICK, holder::tick);
    }

    /** Returns the state of a worker in this client's registry; empty if it is not known. */
    Optional<NodeState> stateOf(Worker worker) {
      return nodes.nodes().stream()
          .filter(each -> each.incarnation() == worker.info.incarnation())
          .map(each ->
              each.state() == NodeState.JOINING && nodes.isUp(each.incarnation())
                  ? NodeState.UP
                  : each.state())
          .findFirst();
    }

    /** Returns the workers whose at-least-once tasks this client would move to others. */
    Set<Long> abandonedWorkers() {
      Set<Long> suspected = nodes.suspectedFor(Set.of(Suspicion.values()));
      suspected.removeAll(nodes.interrupted());
      return suspected;
    }

    Set<Long> workers() {
      return workers;
    }

    private void onNodesChanged(List<NodeInfo> known) {
      Set<Long> before = workers;
      workers =
          known.stream()
              .filter(NodeInfo::worker)
              .map(NodeInfo::incarnation)
              .collect(Collectors.toSet());
      for (long each : workers) {
        boolean listsClient =
            requireNonNull(byIncarnation.get(each)).everListed.contains(info.incarnation());
        assertThat(listsClient || !nodes.isUp(each))
            .as("tasks go only to a worker that has listed their submitter")
            .isTrue();
      }
      members.stream()
          .map(each -> each.info.incarnation())
          .filter(each -> before.contains(each) && !workers.contains(each))
          .forEach(forgottenMembers::add);
    }

    @Override
    public void resolveSeeds() {
      host.after(Duration.ZERO, () -> holder.onSeeds(seeds));
    }

    @Override
    public void connect(ClientStream stream, Request request) {
      Worker worker = byAddress.get(stream.address());
      if (worker == null
          || !hosts.connects(host, worker.host)
          || !hosts.connects(worker.host, host)) {
        host.after(CONNECT_TIMEOUT, () -> holder.onClosed(stream, false, "timed out"));
      } else if (worker.host.isDead()) {
        host.after(hosts.latency(), () -> holder.onClosed(stream, false, "connection refused"));
      } else if (worker.closedConnections > 0) {
        worker.closedConnections--;
        host.after(hosts.latency(), () -> holder.onClosed(stream, false, "closed"));
      } else {
        List<SimulatedHosts.End> ends = hosts.connect(host, worker.host);
        ends.getFirst()
            .listen(
                Duration.ofSeconds(10),
                message -> holder.onMessage(stream, message),
                _ -> holder.onClosed(stream, false, "closed"));
        ends.getFirst()
            .transmit(() -> {
              ends.getLast().transmit(() -> stream.onOpened(ends.getFirst()));
              worker.accept(ends.getLast(), request);
            });
      }
    }

    @Override
    public void openReverse(NodeInfo worker, long token) {
      throw new AssertionError("no worker asks for a connection");
    }

    @Override
    public void onFacts(List<Fact> all) {
      facts = all;
    }

    @Override
    public void onListed() {
      assertThat(listed).isFalse();
      listed = true;
    }

    @Override
    public void onStartFailed(RuntimeException failure) {
      assertThat(listed).isFalse();
      startFailure = Optional.of(failure);
    }

    @Override
    public void onLost(String reason) {
      assertThat(loss).isEmpty();
      loss = Optional.of(reason);
    }
  }
}
