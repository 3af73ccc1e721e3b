package io.cusinart.core.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import io.cusinart.core.internal.programs.DescriptorTable;

/** Tells the transport the size of the cluster, and whether its limit is the default. Stateless. */
final class ConnectionGrowth {

  private static final String SETTING = "cusinart.transport.max-accepted";

  private ConnectionGrowth() {}

  /** Lets a node's limit grow unless it is set in a file, in code or while the node runs. */
  static void enable(RejoinState node, Config config) {
    LiveSettings live = node.live();
    boolean unset =
        config.hasPath(SETTING)
            && isReference(config.getValue(SETTING))
            && config.getInt(SETTING) == live.kernel().transport().maxAccepted();
    node.streams()
        .growLimits(
            () -> node.membership().now().nodes().size(),
            () -> unset && live.configurators().findChanged("TCP", "MaxConnections").isEmpty(),
            () -> new DescriptorTable().limit());
  }

  private static boolean isReference(ConfigValue value) {
    return value.origin().description().contains("reference.conf");
  }
}
