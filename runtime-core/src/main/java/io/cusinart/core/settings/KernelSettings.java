package io.cusinart.core.settings;

import com.typesafe.config.Config;

/** The settings of the kernel, one record for each part. Immutable. */
public record KernelSettings(
    ClusterSettings cluster,
    SchedulingSettings scheduling,
    ExecutionSettings execution,
    HealthSettings health,
    SerializationSettings serialization,
    TransportSettings transport,
    TlsSettings tls,
    DataSettings data) {

  static KernelSettings from(Config root) {
    return new KernelSettings(
        ClusterSettings.from(root.getConfig("cluster"))
            .withBind(root.getString("node.bind"))
            .withAllowedAccounts(root.getStringList("node.allowed-accounts")),
        SchedulingSettings.from(root.getConfig("scheduling")),
        ExecutionSettings.from(root.getConfig("execution")),
        HealthSettings.from(root.getConfig("health")),
        SerializationSettings.from(root.getConfig("serialization")),
        TransportSettings.from(root.getConfig("transport")),
        TlsSettings.from(root.getConfig("tls")),
        DataSettings.from(root.getConfig("node")));
  }

  /** Returns a copy with these settings for forming a cluster. */
  public KernelSettings withCluster(ClusterSettings newCluster) {
    return new KernelSettings(
        newCluster, scheduling, execution, health, serialization, transport, tls, data);
  }

  /** Returns a copy with these settings of the scheduler. */
  public KernelSettings withScheduling(SchedulingSettings newScheduling) {
    return new KernelSettings(
        cluster, newScheduling, execution, health, serialization, transport, tls, data);
  }

  /** Returns a copy with these settings for running tasks. */
  public KernelSettings withExecution(ExecutionSettings newExecution) {
    return new KernelSettings(
        cluster, scheduling, newExecution, health, serialization, transport, tls, data);
  }

  /** Returns a copy with these settings of the health checks. */
  public KernelSettings withHealth(HealthSettings newHealth) {
    return new KernelSettings(
        cluster, scheduling, execution, newHealth, serialization, transport, tls, data);
  }

  /** Returns a copy with these allowed classes and limits. */
  public KernelSettings withSerialization(SerializationSettings newSerialization) {
    return new KernelSettings(
        cluster, scheduling, execution, health, newSerialization, transport, tls, data);
  }

  /** Returns a copy with these settings of the connections. */
  public KernelSettings withTransport(TransportSettings newTransport) {
    return new KernelSettings(
        cluster, scheduling, execution, health, serialization, newTransport, tls, data);
  }

  /** Returns a copy with these TLS settings. */
  public KernelSettings withTls(TlsSettings newTls) {
    return new KernelSettings(
        cluster, scheduling, execution, health, serialization, transport, newTls, data);
  }

  /** Returns a copy with this place for data that outlives the node. */
  public KernelSettings withData(DataSettings newData) {
    return new KernelSettings(
        cluster, scheduling, execution, health, serialization, transport, tls, newData);
  }
}
