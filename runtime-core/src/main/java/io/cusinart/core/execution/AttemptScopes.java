package io.cusinart.core.execution;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Registration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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

  /**
   * Gives up what a task has left unfinished, unless the views outlast the attempt.
   *
   * @param completed whether the body has returned, and was not cancelled
   * @throws RuntimeFailure.Invalid if the task has completed, and something is lost
   */
  public void onTaskEnd(boolean completed) {
    if (!opened.isEmpty() && !viewsKept) {
      Optional<String> lost = abandonUnfinished();
      if (completed && lost.isPresent()) {
        throw failureOf(lost.get());
      }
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
