package io.cusinart.core.engine;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.NamedHandle;
import io.cusinart.core.internal.names.MissingWorkers;
import io.cusinart.core.internal.spawned.ActorTask;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Follows actors to their end, and through their restarts. The membership shows the loss of a
 * worker. That an actor was closed elsewhere is known only to its worker, which is asked once a
 * second while anyone waits for that. Thread-safe.
 */
final class ActorMonitor {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration SEARCH_INTERVAL = Duration.ofMillis(250);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  final MissingWorkers missing;
  private final KernelServices kernel;
  private final ActorTasks tasks;
  private final Set<Location> watched = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean polling = new AtomicBoolean();

  /** The actors that this node restarts, until they end. */
  private final Map<String, Location> spawned = new ConcurrentHashMap<>();

  private final PeerClient<LocationMessage, LocationMessage> spawners;
  private final Consumer<ActorAddress> onRestart;

  /**
   * Starts to follow the membership.
   *
   * @param onRestart learns of each object that this node has replaced
   */
  ActorMonitor(KernelServices kernel, ActorTasks tasks, Consumer<ActorAddress> onRestart) {
    this.onRestart = onRestart;
    this.missing = MissingWorkers.of(kernel.membership());
    this.spawners =
        kernel
            .peers()
            .register(
                LocationMessage.PROTOCOL,
                (_, request) -> CompletableFuture.completedStage(answer(request)));
    this.kernel = kernel;
    this.tasks = tasks;
    var _ = kernel.membership().onChange(_ -> checkWorkers());
  }

  boolean isOpen() {
    return !tasks.engine().shutdown.hasStarted();
  }

  private void checkWorkers() {
    watched.stream()
        .filter(each -> !each.moving.isLocked() && each.isLost(each.address))
        .forEach(each -> kernel.scheduler().execute(each::checkWorker));
  }

  private void pollLater() {
    if (!watched.isEmpty() && polling.compareAndSet(false, true)) {
      var _ = kernel.scheduler().after(POLL_INTERVAL, this::poll);
    }
  }

  private void poll() {
    polling.set(false);
    if (!isOpen()) {
      watched.forEach(each -> each.end("the engine was closed"));
      return;
    }
    checkWorkers();
    watched.stream()
        .filter(each -> !each.moving.isLocked())
        .map(each -> Map.entry(each, each.address))
        .collect(Collectors.groupingBy(each -> each.getValue().node()))
        .forEach((worker, actors) -> {
          var _ =
              find(worker, actors.stream().map(each -> each.getValue().id()).toList())
                  .thenAccept(reply -> reply.ifPresent(found -> onFound(actors, found)));
        });
    pollLater();
  }

  private void onFound(List<Map.Entry<Location, ActorAddress>> actors, ActorTask.Found found) {
    for (Map.Entry<Location, ActorAddress> each : actors) {
      if (!found.restarts().containsKey(each.getValue().id())) {
        kernel
            .scheduler()
            .execute(() -> each.getKey().onAbsent(each.getValue(), found.incarnation()));
      }
    }
  }

  private CompletableFuture<Optional<ActorTask.Found>> find(NodeId worker, List<UUID> ids) {
    var reply = new CompletableFuture<Optional<ActorTask.Found>>();
    var _ =
        tasks.submitTo(
            worker,
            new ActorTask.Find(ids),
            new ActorTasks.Context(Origin.NONE, 1),
            REPLY_TIMEOUT,
            outcome ->
                reply.complete(
                    outcome instanceof Outcome.Completed<ActorTask.Found>(var found, _)
                        ? Optional.of(found)
                        : Optional.empty()));
    return reply;
  }

  /** Follows an actor that this node restarts, and tells other nodes where it is. */
  void supervise(Location actor) {
    String id = actor.address.id().toString();
    spawned.put(id, actor);
    var _ = actor.watch().thenRun(() -> spawned.remove(id));
  }

  private LocationMessage answer(LocationMessage request) {
    Location actor = request instanceof LocationMessage.Locate(String id) ? spawned.get(id) : null;
    if (actor == null || actor.hasEnded()) {
      return new LocationMessage.Ended();
    }
    ActorAddress latest = actor.address;
    return new LocationMessage.Located(
        latest.node().value(), latest.worker().incarnation(), latest.restarts());
  }

  /** Looks for a later object of an actor that another node restarts. Blocks. */
  private Optional<ActorAddress> locate(ActorAddress lost) {
    return switch (askSpawner(lost).orElse(null)) {
      case LocationMessage.Located(String worker, long incarnation, int restarts) ->
          Optional.of(lost.movedTo(new PeerId(new NodeId(worker), incarnation), restarts))
              .filter(_ -> restarts < lost.restarts());
      case LocationMessage.Ended _ ->
          throw new RuntimeFailure.Invalid("no later object lives, or will be created");
      case null, default -> search(lost);
    };
  }

  private Optional<LocationMessage> askSpawner(ActorAddress lost) {
    var request = new LocationMessage.Locate(lost.id().toString());
    MembershipView view = kernel.membership().now();
    if (view.self().incarnation() == lost.spawner()) {
      return Optional.of(answer(request));
    }
    return view.member(lost.spawner())
        .flatMap(spawner ->
            spawners
                .call(spawner, request)
                .handle((reply, _) -> Optional.ofNullable(reply))
                .toCompletableFuture()
                .join());
  }

  /** Asks all workers for the latest object of an actor whose spawner does not answer. Blocks. */
  private Optional<ActorAddress> search(ActorAddress lost) {
    // The spawner is checked first, so that an object which it has created before its end is found.
    boolean mayAppear = isOpen() && kernel.membership().now().member(lost.spawner()).isPresent();
    var replies =
        tasks.engine().workersOf(Target.anywhere()).stream()
            .map(worker -> find(worker, List.of(lost.id())))
            .toList();
    Optional<ActorAddress> latest =
        replies.stream()
            .flatMap(reply -> reply.join().stream())
            .flatMap(found ->
                found.restarts().values().stream()
                    .map(left -> lost.movedTo(new PeerId(found.node(), found.incarnation()), left)))
            .filter(each -> each.restarts() < lost.restarts())
            .min(Comparator.comparingInt(ActorAddress::restarts));
    if (latest.isEmpty() && !mayAppear) {
      throw new RuntimeFailure.Invalid("the node that has spawned it has ended");
    }
    return latest;
  }

  /** The place of one actor, as far as this node knows it. */
  final class Location {
    private final Function<ActorAddress, Optional<ActorAddress>> successor;
    private final boolean restartsHere;
    private final AtomicBoolean asking = new AtomicBoolean();
    private final CompletableFuture<String> ended = new TaskFuture<>();
    private final ReentrantLock moving = new ReentrantLock();
    private volatile ActorAddress address;
    private volatile boolean endedByLoss;

    /** Set if the search for the successor of a named actor has found or may have caused a loss. */
    private volatile @Nullable String doubt;

    /**
     * Starts to follow an actor.
     *
     * @param restart on the spawner, makes one attempt to replace a lost object; otherwise null
     */
    Location(
        ActorAddress address, @Nullable Function<ActorAddress, Optional<ActorAddress>> restart) {
      this.address = address;
      this.successor = restart == null ? ActorMonitor.this::locate : restart;
      this.restartsHere = restart != null;
    }

    ActorAddress address() {
      return address;
    }

    boolean hasEnded() {
      return ended.isDone();
    }

    /** Returns the exception for the calls of an actor that has ended. */
    RuntimeFailure failure() {
      String known = doubt;
      return known == null
          ? new RuntimeFailure.Invalid(ended.resultNow() + "; spawn another")
          : new RuntimeFailure.Indeterminate(known);
    }

    CompletionStage<String> watch() {
      watched.add(this);
      if (hasEnded()) {
        watched.remove(this);
      }
      pollLater();
      return ended.thenApplyAsync(reason -> reason, kernel.scheduler()::execute);
    }

    void onClosed() {
      end("it was closed, or its program has ended");
    }

    /** Handles the reply of a worker that lacks the actor. Blocks during a restart. */
    void onAbsent(ActorAddress asked, long incarnation) {
      if (asked.restarts() == NamedHandle.ENDLESS_RESTARTS
          || incarnation != asked.worker().incarnation()) {
        replace(asked);
      } else if (address.equals(asked)) {
        onClosed();
      }
    }

    /** Ends or replaces the actor if its worker is lost. Blocks during a restart. */
    void checkWorker() {
      ActorAddress checked = address;
      if (isLost(checked)) {
        replace(checked);
      } else if (kernel.membership().now().member(checked.program().incarnation()).isEmpty()) {
        askWorker(checked);
      }
    }

    /** A worker rejects the calls of an actor whose program has ended, but answers a search. */
    private void askWorker(ActorAddress checked) {
      if (asking.compareAndSet(false, true)) {
        var _ =
            find(checked.node(), List.of(checked.id()))
                .thenAccept(reply -> {
                  asking.set(false);
                  reply.ifPresent(found -> onFound(List.of(Map.entry(this, checked)), found));
                });
      }
    }

    /** Runs a step that may block during a restart on another thread, unless one is under way. */
    void runLater(Runnable step) {
      if (!moving.isLocked()) {
        kernel.scheduler().execute(step);
      }
    }

    /** Tests if the actor has ended, or is lost without a restart. Does not block. */
    boolean isGone() {
      ActorAddress checked = address;
      return hasEnded() || (checked.restarts() == 0 && isLost(checked));
    }

    /** Tests if the actor has ended with its worker, and not by being closed. */
    boolean wasLost() {
      return hasEnded() ? endedByLoss : isGone();
    }

    private boolean isLost(ActorAddress checked) {
      MembershipView view = kernel.membership().now();
      return view.joined()
          && view.nodes().stream()
              .filter(each -> each.incarnation() == checked.worker().incarnation())
              .map(each -> each.state() == NodeState.DOWN || each.state() == NodeState.DRAINING)
              .findFirst()
              .orElseGet(() -> missing.isLost(checked.worker()));
    }

    private void replace(ActorAddress lost) {
      moving.lock();
      try {
        if (hasEnded() || !address.equals(lost)) {
          return;
        }
        if (lost.restarts() == 0) {
          endAsLost("");
        } else {
          // The spawner ends its attempts itself, so that it can name the last failure.
          Duration timeout = lost.timeout().plus(REPLY_TIMEOUT);
          Polling.until(timeout, SEARCH_INTERVAL, () -> successor.apply(lost))
              .ifPresentOrElse(
                  this::moveTo, () -> endAsLost(", and no worker has taken it within its timeout"));
        }
      } catch (RuntimeFailure failed) {
        if (failed instanceof RuntimeFailure.Indeterminate
            && lost.restarts() == NamedHandle.ENDLESS_RESTARTS) {
          doubt = failed.getMessage();
        }
        endAsLost(", and its restart has failed: " + failed.getMessage());
      } finally {
        moving.unlock();
      }
    }

    private void moveTo(ActorAddress next) {
      if (restartsHere) {
        onRestart.accept(address);
      }
      address = next;
    }

    private void endAsLost(String restart) {
      endedByLoss = true;
      end("its worker has left the cluster or restarted" + restart);
    }

    private void end(String reason) {
      ended.complete("%s has ended: %s".formatted(address, reason));
      watched.remove(this);
    }
  }
}
