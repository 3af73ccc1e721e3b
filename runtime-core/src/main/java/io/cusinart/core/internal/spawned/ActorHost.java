package io.cusinart.core.internal.spawned;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.execution.TaskScopes;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.spawned.ActorTask.Found;
import io.cusinart.core.internal.spawned.ActorTask.Results;
import io.cusinart.core.internal.spawned.ActorTask.Spawned;
import io.cusinart.core.internal.spawned.NumberedCalls.Answer;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The spawned actors on a worker. An actor ends when it is closed, with the last of its {@link
 * ActorHolders}, or with the incarnation of the worker. Thread-safe.
 */
public final class ActorHost {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** For a wait that the timeouts of the task and of the stop both end. */
  private static final Duration NO_LIMIT = Duration.ofDays(30);

  private final Membership membership;
  private final UserObjectCodec ownCodec;
  private final TaskScopes programs;
  private final Keepers keepers;
  private final ActorCensus census;
  private final BatchRunner batches;

  /** The labels of the actors that do not end with their holders. */
  private final Map<UUID, String> kept = new ConcurrentHashMap<>();

  private final Map<UUID, HostedActor> actors = new ConcurrentHashMap<>();

  /** Set when the worker begins to stop. Its closed actors then stay in the map. */
  private volatile boolean stopping;

  /** Set when the worker no longer waits for its objects to close. */
  private volatile boolean stopped;

  /**
   * Creates the host of a worker with this heap, and with this codec for its own classes.
   *
   * @param programs passes warnings to the programs of the actors
   */
  public ActorHost(
      Membership membership,
      UserObjectCodec ownCodec,
      long heapBytes,
      TaskScopes programs,
      Keepers keepers) {
    this.keepers = keepers;
    this.programs = programs;
    this.membership = membership;
    this.ownCodec = ownCodec;
    this.census = new ActorCensus(heapBytes);
    this.batches = new BatchRunner(heapBytes);
    var _ = membership.onChange(_ -> endActorsOfEarlierIncarnations());
  }

  Spawned spawn(ActorTask.Spawn request, TaskContext task) throws Exception {
    CallingBody body = requireNonNull(BodyThreads.caller());
    Origin origin = body.originOfChildren();
    MembershipView view = membership.now();
    PeerId self = view.self();
    long program = origin.programOf(task.id());
    // An earlier attempt of a restart may have left an object whose reply was lost.
    end(request.id());
    Optional<String> refusal =
        stopping ? Optional.of("is stopping") : census.admit(request.id(), request.memoryBytes());
    if (refusal.isPresent()) {
      return new Spawned(self.id(), census.size(), null, refusal.get());
    }
    var scope = new HostedActor.Scope(self, program, request.restarts());
    HostedActor actor = add(request.id(), scope, Keeper.in(origin.headers()), body.build());
    boolean created = false;
    try {
      Class<?> made = actor.create(request.factory(), task, request.timeout());
      actor.services.requireTellsOfFactory();
      String type = kept.getOrDefault(request.id(), nameOf(made));
      actor.type = type;
      census.describe(
          request.id(), type, view.member(program).map(PeerId::toString).orElse("a program"));
      created = !task.cancelled();
      var address =
          new ActorAddress(
              request.id(),
              type,
              AutoCloseable.class.isAssignableFrom(made),
              self,
              request.restarts(),
              request.timeout(),
              task.id().submitter(),
              new ActorAddress.Program(program, origin.build(), origin.output()));
      return new Spawned(self.id(), census.size(), address, "");
    } finally {
      if (!created) {
        end(request.id());
      }
    }
  }

  private HostedActor add(
      UUID id, HostedActor.Scope scope, Optional<Keeper> spawner, TaskScope.@Nullable Build build) {
    UserObjectCodec codec = build == null ? ownCodec : build.codecs().values();
    var actor = new HostedActor(scope, new ActorHolders(spawner), codec, build);
    actor.services.assignTo(id);
    spawner.ifPresent(actor.services::setKeeper);
    actors.put(id, actor);
    // The end of a keeper is reported again if it is followed later.
    spawner.ifPresent(keeper -> keepers.follow(keeper, scope.program()));
    return actor;
  }

  private static String nameOf(Class<?> type) {
    return type.isAnonymousClass() || type.isHidden() ? type.getName() : type.getSimpleName();
  }

  Answer call(NumberedCalls batch, TaskContext task) throws InterruptedException {
    long own = incarnation();
    if (batch.incarnation() != own) {
      return Answer.of(new Results(own, List.of(), null), false);
    }
    HostedActor actor = actors.get(batch.id());
    // The answers of a named actor outlast the program that has spawned it.
    long program = actor == null || kept.containsKey(batch.id()) ? 0 : actor.scope.program();
    return batches.run(batch, program, task, () -> run(batch.id(), batch.calls(), task));
  }

  private Results run(UUID id, List<byte[]> calls, TaskContext task) throws InterruptedException {
    HostedActor actor = actors.get(id);
    Results results = actor == null ? null : actor.call(calls, task, () -> end(id));
    if (actor != null && results != null) {
      results = ClosingCall.awaitTells(actor, calls, results);
    }
    return results == null || results.count() == 0 ? answerWithoutCalls(actors.get(id)) : results;
  }

  Results read(ReadTask request, TaskContext task) throws InterruptedException {
    HostedActor actor = request.incarnation() == incarnation() ? actors.get(request.id()) : null;
    Results results = actor == null ? null : actor.read(request.call(), task);
    if (task.cancelled()) {
      throw new InterruptedException("the read was cancelled");
    }
    return results == null || results.count() == 0
        ? answerWithoutCalls(actors.get(request.id()))
        : results;
  }

  /** An actor of a stopping worker is lost, but its successor must wait until it is closed. */
  private Results answerWithoutCalls(@Nullable HostedActor actor) throws InterruptedException {
    if (!stopping || actor == null) {
      return new Results(incarnation(), List.of(), null);
    }
    Optional<CallingBody> body = Optional.ofNullable(BodyThreads.caller());
    body.ifPresent(CallingBody::releaseSlot);
    boolean lost = Polling.await(NO_LIMIT, POLL_INTERVAL, () -> stopped || actor.isClosed());
    body.ifPresent(CallingBody::reclaimSlot);
    if (!lost) {
      throw new InterruptedException("the object is still being closed");
    }
    return new Results(0, List.of(), null);
  }

  /** A worker that was removed has no incarnation, so that its actors count as lost, not closed. */
  private long incarnation() {
    MembershipView view = membership.now();
    return view.joined() ? view.self().incarnation() : 0;
  }

  Found find(List<UUID> ids) {
    var present = new HashMap<UUID, Integer>();
    for (UUID id : ids) {
      Optional.ofNullable(actors.get(id)).ifPresent(each -> present.put(id, each.scope.restarts()));
    }
    return new Found(membership.now().self().id(), incarnation(), present);
  }

  boolean isWaiting(UUID id) {
    HostedActor actor = actors.get(id);
    return actor != null && actor.isWaiting();
  }

  /** Tests if the calling thread runs a call of this actor. */
  public boolean isCalledFromItself(UUID id) {
    HostedActor actor = actors.get(id);
    return actor != null && actor.isCaller();
  }

  /** Returns the numbers of the actors here. */
  public ActorCensus census() {
    return census;
  }

  /** Ends the actors that only their program has held. Does not block. */
  public void endProgram(long program) {
    actors.forEach((id, actor) -> {
      if (actor.scope.program() == program
          && actor.holders.removeProgram()
          && !kept.containsKey(id)) {
        release(id);
      }
    });
  }

  /** Forgets the answers of the actors of a program, all of which have ended. */
  public void forgetAnswersOf(long program) {
    batches.endProgram(program);
  }

  /** Ends the actors that only these keepers have held. Does not block. */
  public void endKeepers(Set<Keeper> ended) {
    actors.forEach((id, actor) -> {
      if (actor.holders.remove(ended) && !kept.containsKey(id)) {
        release(id);
      }
    });
  }

  /** Lets an actor live as long as a keeper, unless it has ended. Does not block. */
  public void hold(UUID id, Keeper keeper) {
    HostedActor actor = actors.get(id);
    if (actor != null) {
      actor.holders.add(keeper);
      var _ = makeKeeper(id, actor);
      keepers.follow(keeper, actor.scope.program());
    }
  }

  /** Returns the keepers that hold an actor. */
  public Set<Keeper> holdersOf(UUID id) {
    HostedActor actor = actors.get(id);
    return actor == null ? Set.of() : actor.holders.keepers();
  }

  /**
   * Lets an actor keep its program, and whatever it creates from now on, until its object is
   * closed. Must be called by its factory.
   *
   * @throws RuntimeFailure.Invalid if the actor has ended
   */
  public Keeper makeKeeper(UUID id) {
    HostedActor actor = actors.get(id);
    if (actor == null) {
      throw new RuntimeFailure.Invalid("the program of the actor has ended");
    }
    return makeKeeper(id, actor);
  }

  private Keeper makeKeeper(UUID id, HostedActor actor) {
    var keeper = new Keeper(id, actor.scope.worker().incarnation());
    if (keepers.open(keeper, actor.scope.program())) {
      actor.services.setKeeper(keeper);
      actor.whenClosed(() -> keepers.close(keeper));
    }
    return keeper;
  }

  /** Lets an actor outlive its holders until it is released. Must be called by its factory. */
  public void keep(UUID id, String label) {
    kept.put(id, label);
  }

  /** Ends an actor, unless it has ended. Does not block. */
  public void release(UUID id) {
    kept.remove(id);
    end(id);
  }

  private void endActorsOfEarlierIncarnations() {
    MembershipView view = membership.now();
    endAll(scope -> !view.joined() || !scope.worker().equals(view.self()));
  }

  /**
   * Closes all objects for a planned stop, each after its running call, which is interrupted after
   * half of the timeout. Blocks.
   */
  public void stop(Duration timeout) {
    stopping = true;
    Duration half = timeout.dividedBy(2);
    if (!Polling.await(half, POLL_INTERVAL, this::closeAll)) {
      actors.values().forEach(HostedActor::interruptCalls);
      var _ = Polling.await(half, POLL_INTERVAL, this::closeAll);
    }
    String late =
        "it has not ended within %s ms; raise cusinart.execution.drain-timeout"
            .formatted(timeout.toMillis());
    actors.values().stream().filter(each -> !each.isClosed()).forEach(each -> warn(each, late));
    stopped = true;
  }

  /** Also finds an actor that was admitted just before the stop. Returns true if all are closed. */
  private boolean closeAll() {
    actors.values().forEach(this::beginClose);
    return actors.values().stream().allMatch(HostedActor::isClosed);
  }

  /** Ends all actors, and waits for some seconds at most until their objects are closed. */
  public void close() {
    List<HostedActor> open = stopped ? List.of() : List.copyOf(actors.values());
    endAll(_ -> true);
    var _ =
        Polling.await(
            CLOSE_TIMEOUT, POLL_INTERVAL, () -> open.stream().allMatch(HostedActor::isClosed));
  }

  private void endAll(Predicate<HostedActor.Scope> condition) {
    actors.forEach((id, actor) -> {
      if (condition.test(actor.scope)) {
        end(id);
      }
    });
  }

  private void end(UUID id) {
    census.remove(id);
    HostedActor actor = stopping ? actors.get(id) : actors.remove(id);
    if (actor != null) {
      beginClose(actor);
      actor.interruptCalls();
    }
  }

  private void beginClose(HostedActor actor) {
    actor.beginClose(failure -> warn(actor, failure.toString()));
  }

  private void warn(HostedActor actor, String reason) {
    programs.warnProgram(
        actor.scope.program(),
        "close of " + actor.type,
        "The actor %s may not have saved its state, because its close method has failed: %s"
            .formatted(actor.type, reason));
  }
}
