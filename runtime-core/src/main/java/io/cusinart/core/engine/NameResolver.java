package io.cusinart.core.engine;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.internal.handles.NamedHandle.Definition;
import io.cusinart.core.internal.handles.NamedHandle.Instance;
import io.cusinart.core.internal.names.NameLease;
import io.cusinart.core.internal.names.NameMessage;
import io.cusinart.core.internal.names.NameStore.Owner;
import io.cusinart.core.internal.names.NamedFactory;
import io.cusinart.core.internal.names.NamedFailure;
import io.cusinart.core.internal.spawned.ActorTask;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * One search for the living object of a name, which spawns it if there is none. Not thread-safe.
 */
final class NameResolver {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration MAX_TIMEOUT = Duration.ofDays(30);

  /** The time beside that of the factory, in which the entities start or elect their leaders. */
  private static final Duration STORE_TIMEOUT = Duration.ofMinutes(1);

  private final NamedActors node;
  private final Definition definition;
  private final ActorTasks.Context context;
  private final @Nullable Instance lost;
  private String obstacle = "";

  /**
   * Prepares a search.
   *
   * @param lost an object that is known to take no more calls
   */
  NameResolver(
      NamedActors node,
      Definition definition,
      ActorTasks.Context context,
      @Nullable Instance lost) {
    this.node = node;
    this.definition = definition;
    this.context = context;
    this.lost = lost;
  }

  /** Returns the object, which its worker now keeps for the program. Blocks. */
  Instance resolve() {
    Duration timeout = definition.timeout().plus(STORE_TIMEOUT);
    Optional<Instance> found = Polling.until(timeout, POLL_INTERVAL, this::attempt);
    if (found.isEmpty() && Thread.currentThread().isInterrupted()) {
      throw new CancellationException("the waiting thread was interrupted");
    }
    return found.orElseThrow(() ->
        new RuntimeFailure.Unavailable(
            "the actor [%s] was not found within %s s: %s"
                .formatted(definition.name(), timeout.toSeconds(), obstacle),
            POLL_INTERVAL));
  }

  /**
   * Joins an object that had the name before, which saves the read of the entity. Returns empty
   * unless its worker is healthy and still has it. Blocks.
   */
  Optional<Instance> confirm(Instance known) {
    node.requireOpen();
    MembershipView view = node.view();
    boolean healthy =
        view.self().equals(known.worker()) || view.trustedOthers().contains(known.worker());
    return healthy
            && join(new Owner(known.id(), known.worker()))
                instanceof NameMessage.Joined(Instance living)
        ? Optional.of(living)
        : Optional.empty();
  }

  private Optional<Instance> attempt() {
    node.requireOpen();
    obstacle = "another object of that name is still being created or closed";
    if (!(ask(anyWorker(), new NameMessage.Find(definition.name()))
        instanceof NameMessage.Found(Owner found))) {
      return Optional.empty();
    }
    NameMessage reply = found == null || isLost(found) ? new NameMessage.Gone() : join(found);
    if (reply instanceof NameMessage.Gone) {
      reply = join(spawn(found));
    }
    return reply instanceof NameMessage.Joined(Instance living) && !living.equals(lost)
        ? Optional.of(living)
        : Optional.empty();
  }

  private PeerId anyWorker() {
    MembershipView view = node.view();
    List<PeerId> workers = view.trustedOthers().isEmpty() ? view.others() : view.trustedOthers();
    if (!view.joined() || (workers.isEmpty() && !node.isWorker())) {
      throw new RuntimeFailure.NoAvailableNodes(
          "no worker can be asked for the actor [%s]; start one, or wait until this node has joined"
              .formatted(definition.name()));
    }
    return node.isWorker()
        ? view.self()
        : workers.get(ThreadLocalRandom.current().nextInt(workers.size()));
  }

  private boolean isLost(Owner found) {
    return node.spawned.monitor.missing.isLost(found.worker());
  }

  private NameMessage join(Owner of) {
    return ask(
        of.worker(), new NameMessage.Join(of.id(), node.programOf(context), definition.type()));
  }

  private NameMessage ask(PeerId worker, NameMessage request) {
    try {
      return Stages.join(node.ask(worker, request));
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failed) {
      obstacle = failed.getMessage();
      return new NameMessage.Busy();
    }
  }

  /** Spawns a candidate, which runs the program's factory only if it gets the name. */
  private Owner spawn(@Nullable Owner earlier) {
    if (definition.factory().length == 0) {
      throw new RuntimeFailure.Invalid(
          "no actor has the name [%s]; start the program that creates it, or pass a factory"
              .formatted(definition.name()));
    }
    UUID id = UUID.randomUUID();
    byte[] factory =
        node.encode(
            new NamedFactory(
                definition.name(), definition.type(), id, earlier, definition.factory()));
    Duration wanted =
        definition.timeout().plus(earlier == null ? Duration.ZERO : NameLease.TAKEOVER);
    Duration timeout = Collections.min(List.of(wanted, MAX_TIMEOUT));
    var request = new ActorTask.Spawn(id, factory, definition.memoryBytes(), 0, timeout);
    try {
      return new Owner(id, node.place(request, context, definition.target()).worker());
    } catch (RuntimeFailure.ComputationFailed failed) {
      throw NamedFailure.meaningOf(failed.remoteType(), failed.getMessage()).orElse(failed);
    }
  }
}
