package io.cusinart.core.internal.spawned;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.retries.Polling;
import io.cusinart.core.internal.spawned.ActorTask.Found;
import io.cusinart.core.internal.spawned.ActorTask.Results;
import io.cusinart.core.internal.spawned.ActorTask.Spawned;
import io.cusinart.core.internal.spawned.NumberedCalls.Answer;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The spawned actors on a worker. An actor ends when it is closed, with its program, or with the
 * incarnation of the worker. Thread-safe.
 */
public final class ActorHost {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final Membership membership;
  private final UserObjectCodec ownCodec;
  private final ActorCensus census;
  private final BatchRunner batches;
  private final Map<UUID, HostedActor> actors = new ConcurrentHashMap<>();

  /** Creates the host of a worker with this heap, and with this codec for its own classes. */
  public ActorHost(Membership membership, UserObjectCodec ownCodec, long heapBytes) {
    this.membership = membership;
    this.ownCodec = ownCodec;
    this.census = new ActorCensus(heapBytes);
    this.batches = new BatchRunner(heapBytes);
    var _ = membership.onChange(_ -> endActorsOfEarlierIncarnations());
  }

  Spawned spawn(ActorTask.Spawn request, TaskContext task) throws Exception {
    CallingBody body = requireNonNull(BodyThreads.caller());
    TaskScope.Build build = body.build();
    Origin origin = body.originOfChildren();
    MembershipView view = membership.now();
    PeerId self = view.self();
    long program = origin.programOf(task.id());
    Optional<String> refusal = census.admit(request.id(), request.memoryBytes());
    if (refusal.isPresent()) {
      return new Spawned(self.id(), census.size(), null, refusal.get());
    }
    var actor =
        new HostedActor(
            new HostedActor.Scope(self, program, request.restarts()),
            build == null ? ownCodec : build.codecs().values(),
            build);
    actor.services.assignTo(request.id());
    actors.put(request.id(), actor);
    boolean created = false;
    try {
      Class<?> made = actor.create(request.factory(), task);
      actor.services.requireTellsOfFactory();
      String type = nameOf(made);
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
        var _ = end(request.id());
      }
    }
  }

  private static String nameOf(Class<?> type) {
    return type.isAnonymousClass() || type.isHidden() ? type.getName() : type.getSimpleName();
  }

  /** Serves a caller of release 14. */
  Results call(ActorTask.Calls request, TaskContext task) throws InterruptedException {
    Results results = run(request.id(), request.calls(), task);
    if (task.cancelled()) {
      throw new InterruptedException("the calls were cancelled");
    }
    return results;
  }

  Answer call(NumberedCalls batch, TaskContext task) throws InterruptedException {
    long own = incarnation();
    if (batch.incarnation() != own) {
      return Answer.of(new Results(own, List.of(), null), false);
    }
    HostedActor actor = actors.get(batch.id());
    long program = actor == null ? 0 : actor.scope.program();
    return batches.run(batch, program, task, () -> run(batch.id(), batch.calls(), task));
  }

  private Results run(UUID id, List<byte[]> calls, TaskContext task) throws InterruptedException {
    HostedActor actor = actors.get(id);
    Results results = actor == null ? null : actor.call(calls, task, () -> end(id));
    if (actor != null && results != null) {
      results = ClosingCall.awaitTells(actor, calls, results);
    }
    return results == null || results.count() == 0
        ? new Results(incarnation(), List.of(), null)
        : results;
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
    CallingBody body = actor == null ? null : actor.runningBody();
    return body != null && body.isWaiting();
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

  /** Ends the actors of a program. Does not block. */
  public void endProgram(long program) {
    var _ = endAll(scope -> scope.program() == program);
    batches.endProgram(program);
  }

  private void endActorsOfEarlierIncarnations() {
    MembershipView view = membership.now();
    var _ = endAll(scope -> !view.joined() || !scope.worker().equals(view.self()));
  }

  /** Ends all actors, and waits for some seconds at most until their objects are closed. */
  public void close() {
    List<Thread> closers = endAll(_ -> true);
    var _ =
        Polling.await(
            CLOSE_TIMEOUT, POLL_INTERVAL, () -> closers.stream().noneMatch(Thread::isAlive));
  }

  private List<Thread> endAll(Predicate<HostedActor.Scope> condition) {
    return actors.entrySet().stream()
        .filter(each -> condition.test(each.getValue().scope))
        .flatMap(each -> end(each.getKey()).stream())
        .toList();
  }

  private Optional<Thread> end(UUID id) {
    census.remove(id);
    return Optional.ofNullable(actors.remove(id)).map(HostedActor::end);
  }
}
