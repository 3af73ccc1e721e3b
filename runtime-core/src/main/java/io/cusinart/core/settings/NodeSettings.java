package io.cusinart.core.settings;

import com.typesafe.config.Config;
import io.cusinart.api.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The settings of a node. Immutable; start with {@link #defaults()} or {@link #from(Config)} and
 * modify them with the {@code with…} methods.
 *
 * @param name the name of the node, unique in the cluster
 * @param cluster the name of the cluster; nodes of other clusters are rejected
 * @param host the address at which other nodes reach this one
 * @param port the port for other nodes, tools and tasks; 0 for a free one
 * @param seeds members to join, as {@code HOST:PORT}; the node forms a cluster if the list is
 *     empty, or if it is the first in the list and no other seed is a member
 * @param labels the labels that tasks can select
 * @param worker whether the node runs tasks; a client does not, and has no vote when the network
 *     splits
 */
public record NodeSettings(
    NodeId name,
    String cluster,
    String host,
    int port,
    List<String> seeds,
    Set<String> labels,
    boolean worker,
    KernelSettings kernel) {

  /** The prefix of all keys. */
  static final String ROOT = "cusinart";

  /**
   * Validates and normalizes the settings.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public NodeSettings {
    host = HostName.normalize(host);
    seeds = seeds.stream().map(NodeSettings::checkedSeed).toList();
    labels = Set.copyOf(labels);
    SettingValidation.between("cusinart.node.port", port, 0, 65_535);
    if (!cluster.matches("[A-Za-z0-9][A-Za-z0-9-]{0,63}")) {
      throw new IllegalArgumentException(
          "cusinart.cluster.name must be 1 to 64 letters, digits or - but is [" + cluster + "]");
    }
    for (String label : labels) {
      if (!label.matches("[A-Za-z0-9][A-Za-z0-9._=-]{0,63}")) {
        throw new IllegalArgumentException(
            "cusinart.node.labels must be 1 to 64 of A-Z a-z 0-9 . _ = - but one is ["
                + label
                + "]");
      }
    }
  }

  private static String checkedSeed(String seed) {
    return HostPort.parse(seed)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "cusinart.node.seeds must be %s but one is [%s]"
                    .formatted(HostPort.allowed(seed), seed)))
        .toString();
  }

  /**
   * Returns the settings in the application's configuration, with the defaults of {@code
   * reference.conf}.
   *
   * @throws WrongSettingsException with all errors, each with its file and line
   */
  public static NodeSettings defaults() {
    return from(ReferenceConf.load(ROOT));
  }

  /**
   * Returns the settings under {@code cusinart} in this configuration.
   *
   * @throws WrongSettingsException with all errors, each with its file and line
   */
  public static NodeSettings from(Config config) {
    Config typed = SettingsSchema.ofReference().withTypedValues(config);
    return SettingsLoader.read(typed.getConfig(ROOT), "");
  }

  /** Creates the records from the section {@code cusinart}. Throws at the first invalid value. */
  static NodeSettings ofChecked(Config root) {
    return new NodeSettings(
        new NodeId(root.getString("node.name")),
        root.getString("cluster.name"),
        root.getString("node.host"),
        root.getInt("node.port"),
        root.getStringList("node.seeds"),
        new HashSet<>(root.getStringList("node.labels")),
        root.getBoolean("node.worker"),
        KernelSettings.from(root));
  }

  /** Returns the address to listen on; empty for {@link #host}. */
  public String bind() {
    return kernel.cluster().bind();
  }

  /** Returns the address that the node's two ports listen on. */
  public String bindHost() {
    return bind().isEmpty() ? host : bind();
  }

  /** Returns a copy with this name of the node. */
  public NodeSettings withName(String newName) {
    return new NodeSettings(
        new NodeId(newName), cluster, host, port, seeds, labels, worker, kernel);
  }

  /** Returns a copy with this name of the cluster. */
  public NodeSettings withCluster(String newCluster) {
    return new NodeSettings(name, newCluster, host, port, seeds, labels, worker, kernel);
  }

  /** Returns a copy with this port; 0 for a free one. */
  public NodeSettings withPort(int newPort) {
    return new NodeSettings(name, cluster, host, newPort, seeds, labels, worker, kernel);
  }

  /** Returns a copy that joins these members. */
  public NodeSettings withSeeds(List<String> newSeeds) {
    return new NodeSettings(name, cluster, host, port, newSeeds, labels, worker, kernel);
  }

  /** Returns a copy with these labels. */
  public NodeSettings withLabels(Set<String> newLabels) {
    return new NodeSettings(name, cluster, host, port, seeds, newLabels, worker, kernel);
  }

  /** Returns a copy for a client, which submits tasks but runs none. */
  public NodeSettings asClient() {
    return new NodeSettings(name, cluster, host, port, seeds, labels, false, kernel);
  }

  /** Returns a copy with this address. */
  public NodeSettings withHost(String newHost) {
    return new NodeSettings(name, cluster, newHost, port, seeds, labels, worker, kernel);
  }

  /** Returns a copy that listens on this address, such as 0.0.0.0; empty for {@link #host}. */
  public NodeSettings withBind(String newBind) {
    return withKernel(kernel.withCluster(kernel.cluster().withBind(newBind)));
  }

  /** Returns a copy with TLS enabled and the certificate in this directory. */
  public NodeSettings withTls(String directory) {
    return withKernel(kernel.withTls(kernel.tls().in(directory)));
  }

  /** Returns a copy with this data directory. */
  public NodeSettings withData(String directory) {
    return withKernel(kernel.withData(new DataSettings(directory)));
  }

  /** Returns a copy that serves HTTP pages for probes at this port; 0 for a free one. */
  public NodeSettings withHttpPort(int newPort) {
    HealthSettings health = kernel.health();
    return withKernel(kernel.withHealth(health.withHttp(health.http().at(newPort))));
  }

  /** Returns a copy with these settings of the kernel. */
  public NodeSettings withKernel(KernelSettings newKernel) {
    return new NodeSettings(name, cluster, host, port, seeds, labels, worker, newKernel);
  }
}
