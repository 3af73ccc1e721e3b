package io.cusinart.core.execution;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.services.Registration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The views of {@link AttemptScoped} services and the other resources that end with one attempt.
 * Thread-safe.
 */
public final class AttemptScopes implements Registration {

  /** Replaced on each change, since most attempts have none. */
  private volatile Map<AttemptScoped, Registration> opened = Map.of();

  private Set<Runnable> endActions = Set.of();
  private boolean closed;
  private volatile boolean viewsKept;

  /** The scopes that own what the attempt's thread opens: these, or those of an actor it calls. */
  private volatile AttemptScopes owner = this;

  /** The actor that has kept these scopes from the attempt of its factory, if any. */
  private volatile @Nullable UUID actor;

  /** The keeper of the tasks that this actor submits, if any. */
  private volatile @Nullable Keeper keeper;

  /** Those of the running task or of the actor. Created on demand, since few have any. */
  private volatile @Nullable Tells tells;

  /** Creates scopes without views. */
  public AttemptScopes() {}

  /** Adds an action for {@link #close}, or runs it if that was called. Returns its removal. */
  Registration onClose(Runnable action) {
    synchronized (this) {
      if (!closed) {
        endActions = endActions.isEmpty() ? new LinkedHashSet<>() : endActions;
        endActions.add(action);
        return () -> remove(action);
      }
    }
    action.run();
    return () -> {};
  }

  /** Adds an action that {@link #close} runs first. Returns false if that was called. */
  synchronized boolean beforeClose(Runnable action) {
    if (!closed) {
      var actions = new LinkedHashSet<>(endActions);
      actions.addFirst(action);
      endActions = actions;
    }
    return !closed;
  }

  private synchronized void remove(Runnable action) {
    if (!endActions.isEmpty()) {
      endActions.remove(action);
    }
  }

  private synchronized Set<Runnable> takeEndActions() {
    Set<Runnable> taken = endActions;
    endActions = Set.of();
    closed = true;
    return taken;
  }

  /** Returns the attempt's view of a service, or the service itself if it has no views. */
  public Object viewOf(Object service) {
    return service instanceof AttemptScoped scoped ? open(scoped) : service;
  }

  private synchronized Registration open(AttemptScoped service) {
    var all = new HashMap<>(opened);
    Registration view = all.computeIfAbsent(service, AttemptScoped::openScope);
    opened = all;
    return view;
  }

  /** Returns the view of the task or actor that runs on the attempt's thread. */
  Object viewOfOwner(AttemptScoped service) {
    return owner.open(service);
  }

  /** Returns the actor that runs on the attempt's thread, if any. */
  @Nullable UUID actor() {
    return owner.actor;
  }

  /** Gives the origin of a task the keeper of the actor that runs on the attempt's thread. */
  Origin withKeeper(Origin origin) {
    AttemptScopes current = owner;
    return current.actor == null
        ? origin
        : origin.withHeaders(Keeper.replaceIn(origin.headers(), current.keeper));
  }

  /** Returns the tells of the task or actor that runs on the attempt's thread. */
  Tells tells() {
    Tells known = owner.tells;
    return known != null ? known : owner.createTells();
  }

  /** Describes the actor for which the tells of the attempt's thread wait now, if any. */
  Optional<String> describeAwaitedActor() {
    return Optional.ofNullable(owner.tells).flatMap(Tells::describeAwaited);
  }

  private synchronized Tells createTells() {
    Tells known = tells;
    if (known == null) {
      known = new Tells(true, TellSenders.actorAbove(BodyThreads.caller()) != null);
      tells = known;
      if (closed) {
        known.close();
      }
    }
    return known;
  }

  /**
   * Waits for the tells of a task, and gives up what it has left unfinished, unless the views
   * outlast the attempt.
   *
   * @param completed whether the body has returned, and was not cancelled
   * @throws RuntimeFailure if the task has completed, and a tell has failed or something is lost
   */
  public void onTaskEnd(boolean completed) {
    if (tells != null) {
      endTells(completed);
    }
    if (!opened.isEmpty() && !viewsKept) {
      Optional<String> lost = abandonUnfinished();
      if (completed && lost.isPresent()) {
        throw failureOf(lost.get());
      }
    }
  }

  private void endTells(boolean awaited) {
    Tells ending = tells;
    if (ending == null || viewsKept) {
      return;
    }
    Optional<RuntimeFailure> failure = Optional.empty();
    try {
      if (awaited) {
        UUID above = TellSenders.actorAbove(BodyThreads.caller());
        failure = ending.finish(above, above != null);
      }
    } finally {
      ending.close();
      tells = null;
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /** The program's code has returned, so a stack trace would blame a frame of the worker. */
  private static RuntimeFailure failureOf(String lost) {
    var failure = new RuntimeFailure.Invalid(lost);
    failure.setStackTrace(new StackTraceElement[0]);
    return failure;
  }

  private Optional<String> abandonUnfinished() {
    return AttemptScoped.abandonAll(opened.values());
  }

  @Override
  public void close() {
    Set<Runnable> actions = takeEndActions();
    if (tells != null) {
      endTells(false);
    }
    if (!actions.isEmpty()) {
      actions.forEach(Runnable::run);
    }
    if (!opened.isEmpty() && !viewsKept) {
      closeViews();
    }
  }

  /** Lets the views outlast the attempt, until the result is closed. */
  Kept keepViews() {
    viewsKept = true;
    return new Kept();
  }

  /** The views that an actor has kept from the attempt of its factory. Thread-safe. */
  public final class Kept implements Registration {

    private Kept() {}

    /** Makes these the views of the calling thread's attempt, which runs calls of the actor. */
    public void useForCaller() {
      BodyThreads.scopesOfCaller().ifPresent(calls -> calls.owner = AttemptScopes.this);
    }

    /** Makes the factory's thread, and the later calls, tell and submit on behalf of this actor. */
    public void assignTo(UUID id) {
      actor = id;
      tells = new Tells(false, true);
    }

    /** Sets the keeper of the tasks, values and actors that this actor creates from now on. */
    public void setKeeper(Keeper next) {
      keeper = next;
    }

    /** Waits for the tells of the factory, and throws the first failure. */
    public void requireTellsOfFactory() {
      tells()
          .finish(actor, true)
          .ifPresent(failure -> {
            throw failure;
          });
    }

    /** Waits for the tells of an actor that was closed, and returns the first failure. */
    public Optional<RuntimeFailure> finishTells() {
      return tells().finish(actor, TellSenders.actorAbove(BodyThreads.caller()) != null);
    }

    /** Gives up what is unfinished, and throws {@link RuntimeFailure.Invalid} if that loses any. */
    public void requireFinished() {
      abandonUnfinished()
          .ifPresent(lost -> {
            throw failureOf(lost);
          });
    }

    @Override
    public void close() {
      closeViews();
    }
  }

  private void closeViews() {
    opened.values().forEach(Registration::close);
  }
}
