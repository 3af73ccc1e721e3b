package io.cusinart.dashboard.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.core.internal.blocks.BlockUsage;
import io.cusinart.core.internal.faults.WorkerFailures;
import io.cusinart.core.internal.memory.MemoryReport;
import io.cusinart.core.jobs.JobReporter;
import io.cusinart.dashboard.internal.AdminClient.QueryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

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
          new Source("healing", "healing", "status", Map.of()),
          new Source("logs", "log", "get", Map.of("path", List.of("logs"))),
          new Source("files", "files", "status", Map.of()));

  /** The services of one worker, and the shards that it holds. */
  private record Inventory(List<String> services, List<JsonNode> shards) {}

  private final AdminClient admin;
  private final ClusterState state;

  ServiceQueries(AdminClient admin, ClusterState state) {
    this.admin = admin;
    this.state = state;
  }

  void pollJobs(String address) {
    poll(new Source("jobs", JobReporter.SERVICE, "list", Map.of()), address);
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
    String silent =
        workers.stream()
            .filter(each -> !inventories.containsKey(each))
            .map(NodeRow::name)
            .collect(Collectors.joining(", "));
    state.topicReceived("shards", shards.rows(), silent.isEmpty() ? "" : "no reply from " + silent);

    providerOf(MemoryReport.SERVICE, inventories).ifPresent(this::pollReplicatedState);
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

  /** Asks for the memory budget, because a command of the service would start the service. */
  private void pollReplicatedState(NodeRow worker) {
    try {
      MemoryReport[] reports =
          admin.query(
              worker.address(), MemoryReport.SERVICE, "list", Map.of(), MemoryReport[].class);
      state.topicReceived("state", StateUsage.of(List.of(reports)), "");
    } catch (QueryException failed) {
      state.topicReceived("state", null, failed.reason());
    }
  }

  private Inventory inventoryOf(NodeRow worker) throws QueryException {
    List<String> services =
        List.of(admin.query(worker.address(), "services", "list", Map.of(), String[].class));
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
