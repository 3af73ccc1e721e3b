package io.cusinart.dashboard.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.core.internal.blocks.BlockUsage;
import io.cusinart.core.internal.spawned.UnansweredCalls;
import io.cusinart.core.node.memory.MemoryReport;
import io.cusinart.core.submission.faults.WorkerFailures;
import io.cusinart.core.submission.jobs.JobReporter;
import io.cusinart.core.submission.jobs.JobStatus;
import io.cusinart.dashboard.internal.AdminClient.QueryException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sends the queries of {@code cusinart jobs}, {@code status}, {@code heal}, {@code shards}, {@code
 * log list} and {@code files status}. Thread-safe; methods block. The replies of optional services
 * go to the page as they are, so this module depends on none of these services.
 */
final class ServiceQueries {

  /** A part of the page that any one node with the service can provide. */
  private record Source(
      String topic, String service, String verb, Map<String, Object> parameters) {}

  private static final List<Source> SOURCES =
      List.of(
          new Source("programs", "drivers", "list", Map.of()),
          new Source("sharedResults", BlockUsage.SERVICE, "list", Map.of()),
          new Source("failures", WorkerFailures.SERVICE, "list", Map.of()),
          new Source("children", "cusinart-children", "list", Map.of()),
          new Source("healing", "healing", "status", Map.of()),
          new Source("logs", "log", "get", Map.of("path", List.of("logs"))),
          new Source("files", "files", "status", Map.of()));

  /** The services of one worker, and the shards that it holds. */
  private record Inventory(List<String> services, List<JsonNode> shards) {}

  private final AdminClient admin;
  private final ClusterState state;
  private final AtomicBoolean asksAllForJobs = new AtomicBoolean();

  ServiceQueries(AdminClient admin, ClusterState state) {
    this.admin = admin;
    this.state = state;
  }

  /** Lets the next query for jobs go to all workers, since each may have missed some. */
  void askAllForJobs() {
    asksAllForJobs.set(true);
  }

  void pollJobs(String address) {
    if (asksAllForJobs.getAndSet(false)) {
      // The longest list comes first, because it has the oldest jobs.
      ParallelQueries.askAll(state.responsiveWorkers(), each -> jobsAt(each.address()))
          .values()
          .stream()
          .sorted(Comparator.comparingInt(each -> -each.size()))
          .forEach(each -> state.jobs().listReceived(each, state.now()));
    }
    String problem = "";
    try {
      state.jobs().listReceived(jobsAt(address), state.now());
    } catch (QueryException failed) {
      problem = failed.reason();
    }
    state.topicReceived("jobs", state.jobs().list(state.now()), problem);
  }

  private List<JobStatus> jobsAt(String address) throws QueryException {
    return list(address, JobReporter.SERVICE, JobStatus[].class);
  }

  private <R> List<R> list(String address, String service, Class<R[]> type) throws QueryException {
    return List.of(admin.query(address, service, "list", Map.of(), type));
  }

  void pollServices() {
    List<NodeRow> workers = state.workers().stream().filter(each -> each.load() != null).toList();
    Map<NodeRow, Inventory> inventories = ParallelQueries.askAll(workers, this::inventoryOf);
    if (inventories.isEmpty()) {
      return;
    }
    var shards = new ShardReports();
    inventories.forEach(
        (node, each) -> each.shards().forEach(shard -> shards.add(node.name(), shard)));
    state.topicReceived(
        "shards",
        shards.rows(),
        missing("no reply from %s", workers, inventories.keySet().stream().map(NodeRow::name)));

    providerOf(MemoryReport.SERVICE, inventories)
        .ifPresent(worker -> pollMemory(worker, providerOf(UnansweredCalls.SERVICE, inventories)));
    for (Source source : SOURCES) {
      providerOf(source.service(), inventories)
          .ifPresentOrElse(
              node -> poll(source, node.address()),
              () -> state.topicReceived(source.topic(), null, ""));
    }
  }

  private static Optional<NodeRow> providerOf(String service, Map<NodeRow, Inventory> inventories) {
    return inventories.entrySet().stream()
        .filter(each -> each.getValue().services().contains(service))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * Asks for the memory budgets, which list the actors. They also stand for replicated state,
   * because a command of that service would start it.
   */
  private void pollMemory(NodeRow worker, Optional<NodeRow> counter) {
    try {
      List<MemoryReport> reports =
          list(worker.address(), MemoryReport.SERVICE, MemoryReport[].class);
      state.topicReceived("state", StateUsage.of(reports), "");
      pollActors(reports, counter);
    } catch (QueryException failed) {
      state.topicReceived("state", null, failed.reason());
      state.topicReceived("actors", null, failed.reason());
    }
  }

  private void pollActors(List<MemoryReport> workers, Optional<NodeRow> counter) {
    var gaps = new ArrayList<String>();
    gaps.add(
        missing(
            "The actors on %s are unknown.",
            state.workers(), workers.stream().map(MemoryReport::node)));
    var callers = new ArrayList<UnansweredCalls>();
    if (workers.stream().anyMatch(each -> !each.actors().isEmpty())) {
      ParallelQueries.askAll(
              counter.stream().toList(),
              node -> list(node.address(), UnansweredCalls.SERVICE, UnansweredCalls[].class))
          .values()
          .forEach(callers::addAll);
      gaps.add(
          missing(
              "The calls from %s are not counted.",
              state.members(), callers.stream().map(UnansweredCalls::node)));
    }
    state.topicReceived("actors", ActorRow.of(workers, callers), String.join(" ", gaps).strip());
  }

  /** Returns a sentence about the nodes that have not replied; empty if all have. */
  private static String missing(String format, List<NodeRow> expected, Stream<String> replied) {
    Set<String> known = replied.collect(Collectors.toSet());
    List<String> names =
        expected.stream().map(NodeRow::name).filter(it -> !known.contains(it)).toList();
    return names.isEmpty() ? "" : format.replace("%s", String.join(", ", names));
  }

  private Inventory inventoryOf(NodeRow worker) throws QueryException {
    List<String> services = list(worker.address(), "services", String[].class);
    var shards = new ArrayList<JsonNode>();
    for (String each : services) {
      if (each.equals("shards") || each.startsWith("shards-")) {
        admin
            .query(worker.address(), each, "list", Map.of(), JsonNode.class)
            .path("shards")
            .forEach(shards::add);
      }
    }
    return new Inventory(services, shards);
  }

  private void poll(Source source, String address) {
    try {
      JsonNode reply =
          admin.query(
              address, source.service(), source.verb(), source.parameters(), JsonNode.class);
      state.topicReceived(source.topic(), reply, "");
    } catch (QueryException failed) {
      state.topicReceived(source.topic(), null, failed.reason());
    }
  }
}
