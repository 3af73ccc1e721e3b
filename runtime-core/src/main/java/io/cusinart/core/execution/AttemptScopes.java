package io.cusinart.core.execution;

import io.cusinart.core.services.Registration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The views of {@link AttemptScoped} services and the other resources that end with one attempt.
 * Thread-safe.
 */
final class AttemptScopes {

  /** Replaced on each change, since most attempts have none. */
  private volatile Map<AttemptScoped, Registration> opened = Map.of();

  private Set<Runnable> endActions = Set.of();
  private boolean closed;
  private volatile boolean viewsKept;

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
  Object viewOf(Object service) {
    return service instanceof AttemptScoped scoped ? open(scoped) : service;
  }

  private synchronized Registration open(AttemptScoped service) {
    var all = new HashMap<>(opened);
    Registration view = all.computeIfAbsent(service, AttemptScoped::openScope);
    opened = all;
    return view;
  }

  /** Tells the views of the end of a task, unless they outlast the attempt. */
  void onTaskEnd(boolean completed) {
    if (!opened.isEmpty() && !viewsKept) {
      for (Registration each : opened.values()) {
        if (each instanceof AttemptScoped view) {
          view.onTaskEnd(completed);
        }
      }
    }
  }

  void close() {
    Set<Runnable> actions = takeEndActions();
    if (!actions.isEmpty()) {
      actions.forEach(Runnable::run);
    }
    if (!opened.isEmpty() && !viewsKept) {
      closeViews();
    }
  }

  /** Lets the views outlast the attempt, until the result is closed. */
  Registration keepViews() {
    viewsKept = true;
    return this::closeViews;
  }

  private void closeViews() {
    opened.values().forEach(Registration::close);
  }
}
