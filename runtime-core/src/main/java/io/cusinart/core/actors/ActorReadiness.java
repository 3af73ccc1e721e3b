package io.cusinart.core.actors;

import io.cusinart.core.plugins.ServiceGates;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The wait of clients and tasks until an actor knows its peers, before which it would act as if it
 * were alone. There is one wait for each time that the node joins. Thread-safe.
 */
final class ActorReadiness {

  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private static final class Wait {
    final CompletableFuture<Void> ofClients = new CompletableFuture<>();
    final CompletableFuture<Void> ofTasks = new CompletableFuture<>();
    final AtomicBoolean probed = new AtomicBoolean();
    final Set<PeerId> withoutActor = ConcurrentHashMap.newKeySet();

    void end() {
      ofClients.complete(null);
      ofTasks.complete(null);
    }
  }

  private final KernelServices node;
  private final ActorLinks links;
  private final Runnable requestUpdate;
  private volatile Wait latest = new Wait();

  /**
   * Creates a wait that has not begun.
   *
   * @param requestUpdate lets the actor call {@link #update} between two handlers
   */
  ActorReadiness(KernelServices node, ActorLinks links, Runnable requestUpdate) {
    this.node = node;
    this.links = links;
    this.requestUpdate = requestUpdate;
  }

  /** Makes the tasks that ask for the actor wait from now on, and starts the time limit. */
  synchronized void beginWait(PeerActor<?> actor) {
    Wait earlier = latest;
    var wait = new Wait();
    var _ = wait.ofClients.thenRun(earlier::end);
    latest = wait;
    var _ = node.scheduler().after(MAX_WAIT, wait::end);
    node.findService(ServiceGates.class)
        .ifPresent(gates -> gates.closeUntil(actor, wait.ofTasks, () -> probeWorkers(wait)));
  }

  /**
   * Finds the workers that do not run the actor, so that tasks do not wait for them. It happens
   * when the first task waits, because a program starts its actors one after the other.
   */
  private void probeWorkers(Wait wait) {
    if (!wait.probed.getAndSet(true)) {
      for (PeerId worker : node.membership().now().trustedOthers()) {
        links.ifActorIsMissing(
            worker,
            MAX_WAIT,
            () -> {
              wait.withoutActor.add(worker);
              requestUpdate.run();
            });
      }
    }
  }

  boolean isReady() {
    return latest.ofClients.isDone();
  }

  void whenReadyForClients(Runnable action) {
    var _ = latest.ofClients.thenRun(action);
  }

  /** Ends the wait if the handlers have been told of this incarnation and all trusted workers. */
  void update(PeerId self, Set<PeerId> others) {
    Wait wait = latest;
    MembershipView view = node.membership().now();
    if (view.joined() && view.self().equals(self)) {
      List<PeerId> missing =
          view.trustedOthers().stream().filter(each -> !others.contains(each)).toList();
      if (missing.isEmpty()) {
        wait.end();
      } else if (wait.withoutActor.containsAll(missing)) {
        wait.ofTasks.complete(null);
      }
    }
  }
}
