package io.cusinart.cli.backup;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.ServiceDirectory;
import io.cusinart.cli.kvs.KvsStore;
import io.cusinart.cli.log.ClusterLogs;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.sharding.entity.EntityAdmin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The stores of a running cluster, through any worker that serves them. Not thread-safe; blocks.
 */
final class ClusterStores implements AutoCloseable {

  private final Endpoint endpoint;
  private final ClusterLogs logs = new ClusterLogs(() -> connect(Store.LOG));

  ClusterStores(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  ClusterLogs logs() {
    return logs;
  }

  <R> R onEntities(Function<EntityAdmin, R> action) {
    try (OperatorClient node = connect(Store.ENTITIES)) {
      return action.apply(EntityAdmin.of(node));
    }
  }

  <R> R onKvs(Function<KvsStore, R> action) {
    try (OperatorClient node = connect(Store.KVS)) {
      return action.apply(new KvsStore(node));
    }
  }

  boolean runs(Store store) {
    Optional<OperatorClient> node = find(store);
    node.ifPresent(OperatorClient::close);
    return node.isPresent();
  }

  /** Describes some data of any store; empty if there is none. */
  Optional<String> findData() {
    return Stream.of(Store.values())
        .filter(this::runs)
        .flatMap(each -> findData(each).stream())
        .findFirst();
  }

  private Optional<String> findData(Store store) {
    return switch (store) {
      case ENTITIES ->
          onEntities(EntityAdmin::count).keySet().stream()
              .findFirst()
              .map("entities of the type [%s]"::formatted);
      case KVS ->
          onKvs(KvsStore::isEmpty) ? Optional.empty() : Optional.of("keys in its key-value store");
      case LOG -> logs.findUsed().map("records in the log [%s]"::formatted);
    };
  }

  private OperatorClient connect(Store store) {
    return find(store).orElseThrow(() -> unavailable(store));
  }

  /**
   * Returns a client of a node that serves a store. All workers run the same services, except that
   * a program may have opened the entities on some, so only for those every worker must answer.
   */
  private Optional<OperatorClient> find(Store store) {
    Optional<OperatorClient> found = keepIfServing(endpoint.openClient(), store);
    boolean uncertain = false;
    for (NodeInfo worker : found.isPresent() ? List.<NodeInfo>of() : listWorkers()) {
      try {
        found = found.or(() -> keepIfServing(endpoint.client(worker.address()), store));
        uncertain |= worker.state() != NodeState.UP;
      } catch (RuntimeFailure.Unavailable _) {
        uncertain = true;
      }
    }
    if (found.isEmpty() && uncertain && store == Store.ENTITIES) {
      throw unavailable(store);
    }
    return found;
  }

  private List<NodeInfo> listWorkers() {
    return endpoint.ask(OperatorClient::status).nodes().stream()
        .map(NodeLine::node)
        .filter(NodeInfo::worker)
        .toList();
  }

  private static Optional<OperatorClient> keepIfServing(OperatorClient node, Store store) {
    boolean serves = false;
    try {
      serves = ServiceDirectory.lists(node.services(), store.adminService());
      return serves ? Optional.of(node) : Optional.empty();
    } finally {
      if (!serves) {
        node.close();
      }
    }
  }

  private static RuntimeFailure unavailable(Store store) {
    return new RuntimeFailure.Unavailable(
        "no worker that is up runs the service %s, but others may; see `cusinart status`"
            .formatted(store),
        Duration.ofSeconds(1));
  }

  @Override
  public void close() {
    logs.close();
  }
}
