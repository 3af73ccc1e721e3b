package io.cusinart.state.operator;

import io.cusinart.api.state.StateManager;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.state.ReplicatedState;
import io.cusinart.state.operator.StateRequest.Action;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Handles the commands of {@code cusinart state} on a node. Thread-safe. */
public final class StateCommands implements Admin.Handler {

  /** Time after the start in which reads wait for the state of the other nodes. */
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);

  private final StateRequestHandler requests;
  private final CompletionStage<Void> fetched;
  private final long startNanos = System.nanoTime();

  private StateCommands(StateManager state, CompletionStage<Void> fetched) {
    this.requests = new StateRequestHandler(state);
    this.fetched = fetched;
  }

  /** Starts to handle commands for this state, until the registration is closed. */
  public static Registration register(Admin admin, StateManager state) {
    return admin.register(StateRequest.SERVICE, of(state));
  }

  /** Starts to handle commands for the state of a node, which the first command may start. */
  public static Registration register(KernelServices node) {
    return node.admin().register(StateRequest.SERVICE, new OnDemand(node));
  }

  private static StateCommands of(StateManager state) {
    CompletionStage<Void> fetched =
        state instanceof ReplicatedState replicated
            ? replicated.learned()
            : CompletableFuture.completedStage(null);
    return new StateCommands(state, fetched);
  }

  private static final class OnDemand implements Admin.Handler {
    private final KernelServices node;
    private @Nullable StateCommands commands;

    OnDemand(KernelServices node) {
      this.node = node;
    }

    @Override
    public boolean changes(String verb) {
      return isChange(verb);
    }

    @Override
    public CompletionStage<String> handle(Admin.Command command) {
      return commandsFor(node.service(StateManager.class)).handle(command);
    }

    private synchronized StateCommands commandsFor(StateManager state) {
      if (commands == null) {
        commands = of(state);
      }
      return commands;
    }
  }

  @Override
  public boolean changes(String verb) {
    return isChange(verb);
  }

  private static boolean isChange(String verb) {
    return Arrays.stream(Action.values())
        .anyMatch(each -> each.changes() && each.verb().equals(verb));
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    StateRequest request = StateRequest.parse(command.verb(), command.json());
    return isComplete(request)
        .thenCompose(complete ->
            requests.handle(request).thenApply(value -> new StateReply(value, !complete).toJson()));
  }

  /**
   * Waits until this node has fetched the state of the others after its start, but at most 5 s.
   * Completes with whether it has.
   */
  private CompletionStage<Boolean> isComplete(StateRequest request) {
    return request.readsHere()
        ? fetched
            .thenApply(_ -> true)
            .toCompletableFuture()
            .completeOnTimeout(false, remainingNanos(), TimeUnit.NANOSECONDS)
        : CompletableFuture.completedStage(true);
  }

  private long remainingNanos() {
    return Math.max(0, FETCH_TIMEOUT.toNanos() - (System.nanoTime() - startNanos));
  }
}
