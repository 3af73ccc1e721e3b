package io.cusinart.files.internal.chunks;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.plugins.ServiceLookup;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** The members that run the store, and the exchange of their reports. Thread-safe. */
public final class StorageNodes implements AutoCloseable {

  /** A report, or none from a client. */
  record Exchange(List<StorageReport> report) {}

  static final PeerProtocol<Exchange, Exchange> PROTOCOL =
      PeerProtocol.of(
          "files-nodes", RecordCodec.of(Exchange.class), RecordCodec.of(Exchange.class));

  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** The interval while a member has not reported, in the first seconds after a change. */
  private static final Duration QUICK_INTERVAL = Duration.ofMillis(250);

  private final KernelServices node;
  private final Map<PeerId, StorageReport> reports = new ConcurrentHashMap<>();

  /** Workers that have refused an exchange, which they do unless they run the store. */
  private final Set<PeerId> refusing = ConcurrentHashMap.newKeySet();

  private final ServiceLookup lookup = new ServiceLookup();
  private final Supplier<Optional<StorageReport>> measure;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final PeerClient<Exchange, Exchange> peers;
  private final Registration onChange;
  private volatile Optional<StorageReport> own;
  private volatile long changedNanos;
  private volatile long exchangedNanos;
  private volatile boolean closed;

  /**
   * Starts the exchange.
   *
   * @param measure returns the report of this node, which a client does not have; may block
   */
  public StorageNodes(KernelServices node, Supplier<Optional<StorageReport>> measure) {
    this.node = node;
    this.measure = measure;
    this.own = measure.get();
    this.exchangedNanos = node.scheduler().nanoTime() - INTERVAL.toNanos();
    this.peers = node.peers().register(PROTOCOL, this::onExchange);
    this.onChange = node.membership().onChange(this::onMembers);
    node.scheduler().execute(this::tick);
  }

  /** Adds an action for changes of the nodes that may hold copies. It must not block. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  private void onMembers(MembershipView view) {
    reports.keySet().retainAll(view.others());
    refusing.retainAll(view.others());
    lookup.retainMembers(view);
    changedNanos = node.scheduler().nanoTime();
    listeners.forEach(Runnable::run);
  }

  private CompletionStage<Exchange> onExchange(PeerId from, Exchange received) {
    record(from, received);
    return CompletableFuture.supplyAsync(
        () -> new Exchange(refresh().stream().toList()), node.scheduler()::execute);
  }

  private void record(PeerId from, Exchange received) {
    for (StorageReport report : received.report()) {
      StorageReport old = reports.put(from, report);
      if (old == null
          || old.leaving() != report.leaving()
          || old.hasDiskFault() != report.hasDiskFault()) {
        listeners.forEach(Runnable::run);
      }
    }
  }

  private void tick() {
    if (closed) {
      return;
    }
    long now = node.scheduler().nanoTime();
    if (now - exchangedNanos >= INTERVAL.toNanos()) {
      var _ = exchange();
    } else if (hasChangedRecently() && !unreported().isEmpty()) {
      var request = new Exchange(refresh().stream().toList());
      for (PeerId each : unreported()) {
        var _ = exchangeWith(each, request);
      }
    }
    var _ = node.scheduler().after(QUICK_INTERVAL, this::tick);
  }

  /**
   * Exchanges reports with all workers now. The stage completes when the calls to those that are
   * not suspected have ended.
   */
  public CompletionStage<Void> exchange() {
    exchangedNanos = node.scheduler().nanoTime();
    var request = new Exchange(refresh().stream().toList());
    MembershipView view = node.membership().now();
    List<PeerId> trusted = view.trustedOthers();
    var awaited = new ArrayList<CompletableFuture<Void>>();
    for (PeerId each : view.others()) {
      CompletableFuture<Void> call = exchangeWith(each, request);
      if (trusted.contains(each)) {
        awaited.add(call);
      }
    }
    return CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> exchangeWith(PeerId peer, Exchange request) {
    return peers
        .call(peer, request)
        .thenAccept(reply -> record(peer, reply))
        .exceptionally(failed -> {
          lookup.recordFailure(peer, failed);
          if (!(PeerClient.causeOf(failed) instanceof RuntimeFailure.Indeterminate)) {
            refusing.add(peer);
          }
          return null;
        })
        .toCompletableFuture();
  }

  /** Returns the failure for a client that has found no node of the store. */
  public RuntimeFailure.Unavailable notFound(Duration retryAfter) {
    return lookup.toFailure(
        node.membership().now(),
        "a file store",
        "start the nodes with --service files, or with `cusinart files serve`",
        retryAfter);
  }

  private boolean hasChangedRecently() {
    return node.scheduler().nanoTime() - changedNanos < INTERVAL.toNanos();
  }

  private List<PeerId> unreported() {
    return node.membership().now().trustedOthers().stream()
        .filter(each -> !reports.containsKey(each))
        .toList();
  }

  /** Returns the number of workers that have neither reported nor refused. */
  private long countSilent() {
    return unreported().stream().filter(each -> !refusing.contains(each)).count();
  }

  private synchronized Optional<StorageReport> refresh() {
    own = measure.get();
    return own;
  }

  /** Returns the name of this node. */
  public String self() {
    return node.membership().now().self().id().value();
  }

  /** Returns the members that have reported, this one included. */
  public List<StorageNode> all() {
    MembershipView view = node.membership().now();
    var all = new ArrayList<StorageNode>();
    for (NodeInfo each : view.nodes()) {
      PeerId peer = PeerId.of(each);
      boolean self = peer.equals(view.self());
      StorageReport report = self ? own.orElse(null) : reports.get(peer);
      if (report != null && each.state() != NodeState.DOWN) {
        String zone =
            each.labels().stream()
                .filter(it -> it.startsWith("zone="))
                .sorted()
                .findFirst()
                .orElse("");
        boolean responsive =
            self || each.state() == NodeState.UP || each.state() == NodeState.JOINING;
        all.add(new StorageNode(peer, zone, responsive, report));
      }
    }
    return all;
  }

  /**
   * Returns the number of workers that may be about to report. One that has refused is still
   * starting or has no store, and reports by itself when it has one.
   */
  public long countAwaited() {
    return hasChangedRecently() ? countSilent() : 0;
  }

  /**
   * Returns the number of copies without which a write fails: 2, or 1 in a store of one node. A
   * worker that has not answered yet counts as a node of the store.
   */
  public int requiredCopies() {
    long staying = all().stream().filter(each -> !each.report().leaving()).count();
    return Math.clamp(countSilent() + staying, 1, ChunkPlacement.MIN_COPIES);
  }

  @Override
  public void close() {
    closed = true;
    onChange.close();
    peers.close();
  }
}
