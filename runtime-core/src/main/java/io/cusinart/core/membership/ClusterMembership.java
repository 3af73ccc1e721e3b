package io.cusinart.core.membership;

import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster as a node's services see it, through all its incarnations. Thread-safe. */
public final class ClusterMembership implements Membership {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);

  private final NodeManager nodes;
  private final IntSupplier expectedWorkers;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final List<ResizeBarrier> barriers = new CopyOnWriteArrayList<>();
  private volatile MembershipView view;

  /** True once the cluster has removed the latest incarnation. Changed with the monitor held. */
  private volatile boolean removed;

  /**
   * Creates the membership of a node that has not joined a cluster yet.
   *
   * @param expectedWorkers supplies the number of workers that the operator has configured, or 0
   */
  public ClusterMembership(PeerId self, NodeManager nodes, IntSupplier expectedWorkers) {
    this.nodes = nodes;
    this.expectedWorkers = expectedWorkers;
    this.view = new MembershipView(self, false, List.of(), expectedWorkers.getAsInt());
    var _ = nodes.onChange(_ -> update());
  }

  /** Sets the latest incarnation of this node, before the other nodes can know it. */
  public void startIncarnation(PeerId self) {
    synchronized (this) {
      view = new MembershipView(self, false, view.nodes(), view.expectedWorkers());
      removed = false;
    }
    update();
  }

  @Override
  public Registration beforeResize(ResizeBarrier barrier) {
    barriers.add(barrier);
    return () -> barriers.remove(barrier);
  }

  /** Completes when the barriers of all services are passed. */
  public CompletionStage<Void> whenReplicated(boolean shrinking) {
    return CompletableFuture.allOf(
        barriers.stream()
            .map(each -> each.whenReplicated(shrinking).toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  /** Reads the members and their expected number again, and tells the listeners of a change. */
  public void update() {
    synchronized (this) {
      PeerId self = view.self();
      boolean joined = nodes.isCurrent() && nodes.isMember(self.incarnation());
      removed |= view.joined() && !joined;
      view = new MembershipView(self, joined, nodes.nodes(), expectedWorkers.getAsInt());
    }
    listeners.forEach(Listener::deliver);
  }

  /**
   * Has this node check a peer for a while, because a service could not connect to it. An
   * overloaded node does not, because it is the likely cause, and would soon check all workers.
   */
  public void requestChecks(PeerId peer) {
    if (nodes.slowdown() == 1) {
      nodes.watchList().add(peer.incarnation());
    }
  }

  /**
   * Returns whether this is the latest incarnation of this node, and the cluster has not removed
   * it. Returns true before this node itself knows that it is a member, because others may know
   * earlier.
   */
  public boolean isCurrent(long incarnation) {
    return !removed && incarnation == view.self().incarnation();
  }

  /** Returns whether an incarnation is a thin client, to which no node can connect. */
  public boolean isThin(long incarnation) {
    return nodes.isThin(incarnation);
  }

  /** Returns the length of a thin client's lease; empty for other nodes. */
  public Optional<Duration> leaseOf(long incarnation) {
    return nodes.leaseOf(incarnation);
  }

  @Override
  public MembershipView now() {
    return view;
  }

  @Override
  public Registration onChange(Consumer<MembershipView> listener) {
    var added = new Listener(listener);
    listeners.add(added);
    added.deliverAll();
    return () -> listeners.remove(added);
  }

  /**
   * A listener that gets one view at a time. No lock is held during the calls: a thread that finds
   * a call in progress leaves the newer view to the thread that makes it. Compared by identity.
   */
  private final class Listener {

    private final Consumer<MembershipView> consumer;

    /** The number of changes to deliver. Starts at 1, since the current view is delivered first. */
    private final AtomicInteger changes = new AtomicInteger(1);

    /** Used only by the thread that makes the calls. */
    private Optional<MembershipView> latest = Optional.empty();

    Listener(Consumer<MembershipView> consumer) {
      this.consumer = consumer;
    }

    void deliver() {
      if (changes.getAndIncrement() == 0) {
        deliverAll();
      }
    }

    void deliverAll() {
      int delivered;
      do {
        delivered = changes.get();
        Optional<MembershipView> next = Optional.of(view);
        if (!next.equals(latest)) {
          latest = next;
          call(next.get());
        }
      } while (changes.addAndGet(-delivered) > 0);
    }

    private void call(MembershipView next) {
      try {
        consumer.accept(next);
      } catch (RuntimeException thrown) { // from the service's code
        LOG.warn("A membership listener threw an exception; it stays registered", thrown);
      }
    }
  }
}
