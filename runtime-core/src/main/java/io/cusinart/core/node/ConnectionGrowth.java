package io.cusinart.core.node;

import com.typesafe.config.Config;
import io.cusinart.core.node.programs.DescriptorTable;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.settings.TransportSettings;

/** Tells the transport the size of the cluster, and whether its limit is the default. Stateless. */
final class ConnectionGrowth {

  private static final String SETTING = "cusinart.transport.max-accepted";

  private ConnectionGrowth() {}

  /**
   * Lets a node's limit grow unless it is set in a file, in code or while the node runs.
   *
   * @param requested the settings without saved changes, which can be undone
   */
  static void enable(RejoinState node, Config config, TransportSettings requested) {
    LiveSettings live = node.live();
    boolean unset =
        config.hasPath(SETTING)
            && ReferenceConf.isDefault(config, SETTING)
            && config.getInt(SETTING) == requested.maxAccepted();
    node.streams()
        .growLimits(
            () -> node.membership().now().nodes().size(),
            () -> unset && live.configurators().findChanged("TCP", "MaxConnections").isEmpty(),
            () -> new DescriptorTable().limit());
  }
}
