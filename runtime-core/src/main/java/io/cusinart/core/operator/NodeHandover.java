package io.cusinart.core.operator;

import com.fasterxml.jackson.databind.node.TextNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Handover;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Handover} of each service before this node is removed. If they cannot complete,
 * all are cancelled and the node keeps serving. Thread-safe.
 */
public final class NodeHandover {

  /**
   * The service that tools ask for the progress, registered by the first handover. It replies with
   * the remaining work as a JSON string, which is empty when none remains, or fails with {@link
   * RuntimeFailure.Invalid} if the handover was cancelled.
   */
  public static final String SERVICE = "node-handover";

  /** The interval at which the services are polled. */
  public static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static final Logger LOG = LoggerFactory.getLogger(NodeHandover.class);
  private static final Duration OBJECTION_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

  /** Time after which a node that was not removed after all takes its share again. */
  private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(2);

  private final Admin admin;
  private final Executor timer;
  private final List<Handover> services = new CopyOnWriteArrayList<>();
  private CompletableFuture<Void> completion = new CompletableFuture<>();
  private boolean registered;
  private boolean running;
  private Optional<String> remaining = Optional.empty();
  private Duration unchangedFor = Duration.ZERO;
  private Duration objectedFor = Duration.ZERO;

  /** Creates a handover that runs in real time. */
  public NodeHandover(Admin admin) {
    this(
        admin,
        CompletableFuture.delayedExecutor(
            POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread));
  }

  /** Creates a handover whose timer runs each action after {@link #POLL_INTERVAL}. */
  public NodeHandover(Admin admin, Executor timer) {
    this.admin = admin;
    this.timer = timer;
  }

  /** Adds the handover of a service. */
  public Registration add(Handover service) {
    services.add(service);
    return () -> services.remove(service);
  }

  /** Returns the reason why the node cannot be removed now, if there is one. */
  public Optional<String> findObjection() {
    return askAll(Handover::findObjection).stream().findFirst();
  }

  List<String> preview() {
    return askAll(Handover::preview);
  }

  /** Describes the data that would leave the cluster with this node. */
  public List<String> previewLoss() {
    return askAll(Handover::previewLoss);
  }

  private List<String> askAll(Function<Handover, Optional<String>> question) {
    var answers = new ArrayList<String>();
    for (Handover each : services) {
      try {
        question.apply(each).ifPresent(answers::add);
      } catch (RuntimeException failed) { // from the service's code
        LOG.debug("The handover of a service threw an exception", failed);
        answers.add("the handover of a service failed: " + failed);
      }
    }
    return answers;
  }

  /**
   * Starts the handover unless it is running or a service objects.
   *
   * @return a stage that completes when the node may stop, or fails with {@link
   *     RuntimeFailure.Invalid}; its dependents must not block
   */
  public synchronized CompletionStage<Void> start() {
    if (!running) {
      Optional<String> objection = findObjection();
      if (objection.isPresent()) {
        return CompletableFuture.failedStage(new RuntimeFailure.Invalid(objection.get()));
      }
      registerOnce();
      running = true;
      completion = new CompletableFuture<>();
      unchangedFor = Duration.ZERO;
      objectedFor = Duration.ZERO;
      poll();
    } else if (completion.isDone()) {
      unchangedFor = Duration.ZERO;
    }
    return completion;
  }

  /** Like {@link #start}, for callers that poll. Returns why the node must not stop yet. */
  public synchronized Optional<String> proceed() {
    CompletableFuture<Void> started = start().toCompletableFuture();
    return started.isCompletedExceptionally()
        ? Optional.ofNullable(started.exceptionNow().getMessage())
        : remaining;
  }

  /** Tests if the handover has started, and was not cancelled. */
  public synchronized boolean isRunning() {
    return running;
  }

  private void registerOnce() {
    if (!registered) {
      registered = true;
      var _ = admin.register(SERVICE, new ProgressHandler());
    }
  }

  private synchronized void poll() {
    Optional<String> now = askAll(Handover::proceed).stream().reduce("%s; %s"::formatted);
    Optional<String> objection = now.flatMap(_ -> findObjection());
    unchangedFor = now.equals(remaining) ? unchangedFor.plus(POLL_INTERVAL) : Duration.ZERO;
    objectedFor = objection.isPresent() ? objectedFor.plus(POLL_INTERVAL) : Duration.ZERO;
    remaining = now;
    if (objectedFor.compareTo(OBJECTION_TIMEOUT) > 0) {
      cancel(objection.orElseThrow());
    } else if (unchangedFor.compareTo(now.isEmpty() ? REMOVAL_TIMEOUT : STALL_TIMEOUT) > 0) {
      cancel(
          "no progress for %s minutes: %s"
              .formatted(unchangedFor.toMinutes(), now.orElse("the node was not removed")));
    } else {
      running = !services.isEmpty(); // The services of a closed node have unregistered.
      if (running) {
        timer.execute(this::poll);
      }
      if (now.isEmpty()) {
        completion.complete(null);
      }
    }
  }

  private void cancel(String reason) {
    LOG.warn("The handover of this node's data is cancelled: [{}]", reason);
    running = false;
    completion.completeExceptionally(new RuntimeFailure.Invalid(reason));
    services.forEach(Handover::cancel);
  }

  private synchronized CompletionStage<String> progress() {
    return completion.isCompletedExceptionally()
        ? CompletableFuture.failedStage(completion.exceptionNow())
        : CompletableFuture.completedStage(TextNode.valueOf(remaining.orElse("")).toString());
  }

  private final class ProgressHandler implements Admin.Handler {

    @Override
    public boolean changes(String verb) {
      return false;
    }

    @Override
    public CompletionStage<String> handle(Admin.Command command) {
      return progress();
    }
  }
}
