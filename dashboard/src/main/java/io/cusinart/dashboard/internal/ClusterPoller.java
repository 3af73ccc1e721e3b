package io.cusinart.dashboard.internal;

import io.cusinart.api.NodeState;
import io.cusinart.api.Stages;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.operator.debug.FailurePage;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.operator.history.TimelineCommand;
import io.cusinart.core.operator.history.TimelinePage;
import io.cusinart.dashboard.internal.AdminClient.QueryException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the nodes while a browser shows the page, and puts their replies into the state.
 * Thread-safe. Each query has a virtual thread, so a silent node delays no other, and a query is
 * not repeated while it is in flight. The number of browsers does not change the load on the nodes.
 */
final class ClusterPoller implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterPoller.class);

  /** Longer than the minute to which browsers throttle the timers of hidden pages. */
  private static final long IDLE_MILLIS = 90_000;

  private static final int SERVICE_INTERVAL_SECONDS = 3;
  private static final int MAX_SOURCES_PER_ROUND = 3;
  private static final long REFRESH_TIMEOUT_SECONDS = 5;

  private final AdminClient admin;
  private final ClusterState state;
  private final TaskLookup lookup;
  private final ServiceQueries services;
  private final Supplier<List<String>> seeds;
  private final Map<String, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("cusinart-dashboard").factory());

  /** The address of the node whose view of the cluster is shown, or of the last one tried. */
  private volatile String source = "";

  // Guarded by this object.
  private @Nullable ScheduledFuture<?> ticks;
  private long requested;
  private long round;
  private CompletableFuture<?> firstReplies = CompletableFuture.completedFuture(true);

  ClusterPoller(
      AdminClient admin, ClusterState state, TaskLookup lookup, Supplier<List<String>> seeds) {
    this.admin = admin;
    this.state = state;
    this.lookup = lookup;
    this.services = new ServiceQueries(admin, state);
    this.seeds = seeds;
  }

  /** Starts or continues the polling, because a browser has asked for data. Does not block. */
  synchronized void keepAwake() {
    requested = state.now();
    if (ticks == null && !timer.isShutdown()) {
      round = 0;
      services.askAllForJobs();
      firstReplies = CompletableFuture.runAsync(this::refresh, Thread::startVirtualThread);
      ticks = timer.scheduleWithFixedDelay(this::tick, 0, 1, TimeUnit.SECONDS);
    }
  }

  /** Waits until the nodes have been asked once since the polling has started. */
  void awaitFirstReplies() {
    CompletableFuture<?> replies;
    synchronized (this) {
      replies = firstReplies;
    }
    Stages.join(replies);
  }

  private synchronized void tick() {
    if (ticks != null && state.now() - requested > IDLE_MILLIS) {
      ticks.cancel(false);
      ticks = null;
      return;
    }
    boolean withServices = round++ % SERVICE_INTERVAL_SECONDS == 0;
    state.takeSample();
    pollWorkers();
    launch("status", () -> pollStatus(withServices));
  }

  private void launch(String key, Runnable query) {
    var ended = new CompletableFuture<Boolean>();
    if (inFlight.putIfAbsent(key, ended) == null) {
      Thread.startVirtualThread(() -> {
        try {
          query.run();
        } catch (RuntimeException failed) {
          LOG.warn("The dashboard could not query [{}]; it will try again", key, failed);
        } finally {
          inFlight.remove(key);
          ended.complete(true);
        }
      });
    }
  }

  /** Asks for the workers, and then for their attempts. Waits a few seconds for each at most. */
  void refresh() {
    launch("status", () -> pollStatus(false));
    awaitQueries(Stream.of("status"));
    pollWorkers();
    awaitQueries(inFlight.keySet().stream());
  }

  private void awaitQueries(Stream<String> keys) {
    CompletableFuture<?>[] queries =
        keys.flatMap(key -> Stream.ofNullable(inFlight.get(key)))
            .toArray(CompletableFuture<?>[]::new);
    var _ =
        Stages.join(
            CompletableFuture.allOf(queries)
                .thenApply(_ -> true)
                .completeOnTimeout(false, REFRESH_TIMEOUT_SECONDS, TimeUnit.SECONDS));
  }

  private void pollWorkers() {
    for (NodeRow worker : state.workers()) {
      launch("timeline of " + worker.name(), () -> pollTimeline(worker));
      launch("failures of " + worker.name(), () -> pollFailures(worker));
    }
  }

  private void pollStatus(boolean withServices) {
    boolean first = state.workers().isEmpty();
    for (String address : candidates()) {
      source = address;
      try {
        state.statusReceived(statusOfMember(address));
      } catch (QueryException failed) {
        state.statusFailed(failed.reason());
        continue;
      }
      if (first) {
        pollWorkers();
      }
      launch("events", () -> pollEvents(address));
      launch("jobs", () -> services.pollJobs(address));
      if (withServices) {
        launch("services", services::pollServices);
      }
      return;
    }
  }

  /** Returns the present source, followed by the next nodes in turn. */
  private List<String> candidates() {
    var all =
        new ArrayList<>(
            Stream.concat(seeds.get().stream(), state.workers().stream().map(NodeRow::address))
                .distinct()
                .toList());
    if (all.isEmpty()) {
      state.statusFailed("no node is up");
    }
    Collections.rotate(all, -Math.max(0, all.indexOf(source)));
    return all.subList(0, Math.min(all.size(), MAX_SOURCES_PER_ROUND));
  }

  private OperatorReply.Status statusOfMember(String address) throws QueryException {
    var status = admin.ask(address, new OperatorRequest.GetStatus(), OperatorReply.Status.class);
    boolean member =
        status.nodes().stream()
            .map(OperatorReply.NodeLine::node)
            .filter(each -> each.id().value().equals(status.self()))
            .anyMatch(each -> each.state() == NodeState.UP || each.state() == NodeState.DRAINING);
    if (!member) {
      throw new QueryException(status.self() + " is not a member of a cluster", true);
    }
    return status;
  }

  private void pollEvents(String address) {
    long after = state.lastEvent();
    try {
      var request = new OperatorRequest.GetEvents(after, 0);
      state.eventsReceived(admin.ask(address, request, OperatorReply.Events.class).page(), after);
    } catch (QueryException _) {
      // The next status query fails too, and selects another source.
    }
  }

  private void pollTimeline(NodeRow worker) {
    TimelinePage page;
    try {
      page =
          admin.query(
              worker.address(),
              TimelineCommand.SERVICE,
              TimelineCommand.LIST,
              state.cursorOf(worker.name()),
              TimelinePage.class);
    } catch (QueryException failed) {
      state.timelineFailed(worker.name(), failed);
      return;
    }
    long time = state.now();
    // Only the submitter knows where an earlier attempt has run.
    Stream<String> repeated =
        Stream.concat(page.running().stream(), page.ended().reversed().stream())
            .filter(each -> each.identity().mayRepeat())
            .map(TimelinePage.Span::task);
    state.timelineReceived(worker.name(), page, time, lookup.reportsOf(repeated));
  }

  private void pollFailures(NodeRow worker) {
    FailureLog log = state.failures();
    try {
      FailurePage.Query query = log.nextQuery(worker.name());
      FailurePage page =
          admin.query(
              worker.address(),
              ReplayCommands.SERVICE,
              ReplayCommands.PAGE,
              query,
              FailurePage.class);
      log.pageReceived(worker.name(), page);
    } catch (QueryException failed) {
      log.queryFailed(worker.name(), failed);
    }
  }

  @Override
  public synchronized void close() {
    timer.shutdownNow();
  }
}
