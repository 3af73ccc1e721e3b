package io.cusinart.core.storage;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Storage;
import io.cusinart.core.storage.datadir.DataDirectory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The storage of each service of a node. Thread-safe. */
public final class ServiceStorages implements AutoCloseable {

  /** Name of the health check that reports {@link #findIssue}. */
  public static final String HEALTH_CHECK = "logs";

  private final Optional<DataDirectory> data;
  private final Metrics metrics;
  private final Map<String, NodeStorage> storages = new HashMap<>();

  /**
   * Creates an object without files, whose logs report their size and the times of their writes.
   *
   * @param data the data directory of the node, if it has one; closed after this object
   */
  public ServiceStorages(Optional<DataDirectory> data, Metrics metrics) {
    this.data = data;
    this.metrics = metrics;
  }

  /** Returns the storage of a service; empty if the node has no data directory. */
  public synchronized Optional<Storage> of(String service) {
    return data.map(directory ->
        storages.computeIfAbsent(service, name -> new NodeStorage(directory, name, metrics)));
  }

  /** Returns an issue if the logs of a service cannot be written now. */
  public synchronized Optional<HealthIssue> findIssue() {
    return storages.values().stream()
        .flatMap(each -> each.problem().stream())
        .findFirst()
        .map(problem -> HealthIssue.blocks(HEALTH_CHECK, problem));
  }

  /** Makes pending operations of all services durable and releases their files. Blocks. */
  @Override
  public synchronized void close() {
    storages.values().forEach(NodeStorage::close);
  }
}
