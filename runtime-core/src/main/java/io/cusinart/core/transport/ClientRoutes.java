package io.cusinart.core.transport;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.HostPort;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the connections from and to thin clients, for which a node's advertised address is not
 * enough: reverse connections, and those that a worker may have to relay. Thread-safe; never
 * blocks.
 */
final class ClientRoutes {

  private static final Logger LOG = LoggerFactory.getLogger(ClientRoutes.class);

  /** The time after which a node that is reached through a relay is tried directly again. */
  private static final Duration RELAY_TIME = Duration.ofMinutes(1);

  /** Maximum number of workers, besides the seeds, that are asked to relay one connection. */
  private static final int MAX_RELAYS = 3;

  /** The parts of a transport that open sockets. */
  record Parts(Connector connector, Pipelines pipelines, ReverseConnections reverse) {}

  /** The address through which a node was last reached, and since when. */
  private record Choice(HostPort entry, boolean isAdvertised, long sinceNanos) {}

  private final Parts parts;
  private final Map<Long, ConnectionPool> pools = new ConcurrentHashMap<>();
  private final Map<Long, Choice> choices = new ConcurrentHashMap<>();
  private volatile Supplier<Optional<MembershipView>> view = Optional::empty;
  private volatile LongPredicate isThin = _ -> false;

  /** The seeds of this node while it is a thin client; otherwise empty. */
  private volatile List<HostPort> seeds = List.of();

  private volatile @Nullable HostPort lastRelay;

  ClientRoutes(Parts parts) {
    this.parts = parts;
  }

  void useMembership(Membership membership, LongPredicate thin) {
    view = () -> Optional.of(membership.now());
    isThin = thin;
    var _ = membership.onChange(this::forgetFormerMembers);
  }

  private void forgetFormerMembers(MembershipView next) {
    choices.keySet().removeIf(each -> next.member(each).isEmpty());
    // A pool that is dropped still serves its requests, and closes its unused connections.
    pools.keySet().removeIf(each -> next.member(each).isEmpty());
  }

  void useSeeds(List<HostPort> next) {
    seeds = List.copyOf(next);
  }

  /** Returns whether connections to this node are opened here, and not simply to its address. */
  boolean appliesTo(PeerId node) {
    long incarnation = node.incarnation();
    boolean isSelf =
        view.get().filter(each -> each.self().incarnation() == incarnation).isPresent();
    return !isSelf && (!seeds.isEmpty() || isThin.test(incarnation));
  }

  /** Returns the connections for long-lived streams to this node. */
  ConnectionPool pool(PeerId node, HostPort advertised) {
    return pools.computeIfAbsent(
        node.incarnation(),
        _ ->
            new ConnectionPool(
                node + " at " + advertised,
                ConnectionPools.LONG_LIVED,
                pool -> connect(node, advertised, pool)));
  }

  private CompletableFuture<Connection> connect(
      PeerId node, HostPort advertised, ConnectionPool pool) {
    CompletableFuture<RawSocket> socket =
        parts.reverse().reaches(node.incarnation())
            ? requestReverse(node).thenApply(ClientRoutes::acceptDirect)
            : dial(node, advertised);
    var connected = new CompletableFuture<Connection>();
    var _ =
        socket
            .thenCompose(open -> parts.pipelines().startConnection(open, pool))
            .whenComplete((connection, failed) -> {
              if (failed == null) {
                connected.complete(connection);
              } else {
                connected.completeExceptionally(NegotiationFailure.causeOf(failed));
              }
            });
    return connected;
  }

  private CompletableFuture<RawSocket> requestReverse(PeerId client) {
    return parts.reverse().request(client, parts.pipelines().times().negotiateTimeout());
  }

  private static RawSocket acceptDirect(RawSocket socket) {
    var _ = socket.answer(SocketHandover.Outcome.DIRECT);
    return socket;
  }

  /** Returns a socket whose other end is this node, with TLS from end to end. */
  private CompletableFuture<RawSocket> dial(PeerId node, HostPort advertised) {
    return search(node, advertised)
        .thenCompose(found -> secureIf(found.relayed(), found.socket(), false));
  }

  private CompletableFuture<RawSocket> secureIf(boolean relayed, RawSocket socket, boolean server) {
    if (!relayed) {
      return CompletableFuture.completedFuture(socket);
    }
    ClientNotices.markRelayed(socket.channel());
    return parts.pipelines().secure(socket, server);
  }

  private CompletableFuture<RouteSearch.Found> search(PeerId node, HostPort advertised) {
    Choice last = choices.get(node.incarnation());
    var destination =
        new RouteSearch.Destination(node, advertised, last != null && last.isAdvertised());
    return new RouteSearch(
            parts,
            destination,
            entriesTo(node, advertised),
            found -> remember(node, advertised, found))
        .start();
  }

  /** Returns the addresses to ask for this node, the most promising first. */
  private SequencedSet<HostPort> entriesTo(PeerId node, HostPort advertised) {
    var entries = new LinkedHashSet<HostPort>();
    Optional.ofNullable(choices.get(node.incarnation()))
        .filter(ClientRoutes::isRecent)
        .ifPresent(choice -> entries.add(choice.entry()));
    if (!isThin.test(node.incarnation())) {
      entries.add(advertised);
    }
    Optional.ofNullable(lastRelay).ifPresent(entries::add);
    entries.addAll(seeds);
    view.get().ifPresent(members -> entries.addAll(relaysAmong(members, node)));
    return entries;
  }

  private static boolean isRecent(Choice choice) {
    return System.nanoTime() - choice.sinceNanos() < RELAY_TIME.toNanos();
  }

  private List<HostPort> relaysAmong(MembershipView members, PeerId target) {
    return members.nodes().stream()
        .filter(each -> each.worker() && each.state() == NodeState.UP)
        .filter(each -> each.incarnation() != target.incarnation())
        .filter(each -> each.incarnation() != members.self().incarnation())
        .sorted(Comparator.comparing(each -> !isReachedDirectly(each)))
        .limit(MAX_RELAYS)
        .map(each -> HostPort.of(each.address()))
        .toList();
  }

  private boolean isReachedDirectly(NodeInfo worker) {
    Choice choice = choices.get(worker.incarnation());
    return choice != null && choice.isAdvertised();
  }

  private void remember(PeerId node, HostPort advertised, RouteSearch.Found found) {
    boolean isAdvertised = found.entry().equals(advertised) && !found.relayed();
    var next = new Choice(found.entry(), isAdvertised, System.nanoTime());
    Choice last = choices.get(node.incarnation());
    if (last == null || !last.entry().equals(next.entry()) || !isRecent(last)) {
      choices.put(node.incarnation(), next);
      LOG.debug("Node [{}] at [{}] is reached through [{}]", node, advertised, found.entry());
    }
    if (!isAdvertised) {
      lastRelay = found.entry();
    }
  }

  /** Finds out whether a process listens at the node's port, as far as a relay can tell. */
  CompletableFuture<StreamManager.Reachability> probe(PeerId node, HostPort advertised) {
    // The search's own timeout does not fire if the event loops end in the meantime.
    long lastResort = 2 * parts.pipelines().times().negotiateTimeout().toMillis();
    return search(node, advertised)
        .handle((found, failed) -> {
          if (failed != null) {
            return Connector.isRefusal(failed)
                ? StreamManager.Reachability.REFUSES
                : StreamManager.Reachability.SILENT;
          }
          found.socket().close();
          return StreamManager.Reachability.ACCEPTS;
        })
        .completeOnTimeout(StreamManager.Reachability.SILENT, lastResort, TimeUnit.MILLISECONDS);
  }

  /** Opens the connection that a worker has asked for, and accepts its streams on it. */
  void openReverse(PeerId worker, HostPort advertised, long token) {
    var _ =
        dial(worker, advertised)
            .thenCompose(socket -> presentToken(socket, token))
            .whenComplete((_, failed) -> {
              if (failed != null) {
                LOG.debug(
                    "The connection that [{}] asked for was not opened: [{}]",
                    worker,
                    NegotiationFailure.causeOf(failed).getMessage());
              }
            });
  }

  private CompletableFuture<Connection> presentToken(RawSocket socket, long token) {
    CompletableFuture<Connection> started =
        socket
            .request(ReverseConnections.MAGIC, token)
            .thenCompose(
                outcome -> secureIf(outcome == SocketHandover.Outcome.RELAYED, socket, true))
            .thenCompose(ready -> parts.pipelines().startConnection(ready, null));
    Duration timeout = parts.pipelines().times().negotiateTimeout();
    parts.connector().unlessComplete(timeout, started, socket::close);
    return started.whenComplete((_, failed) -> {
      if (failed != null) {
        socket.close();
      }
    });
  }

  /** Closes all pools. New ones are created for later streams. */
  void closePools() {
    pools.forEach((incarnation, pool) -> {
      if (pools.remove(incarnation, pool)) {
        pool.close();
      }
    });
  }
}
