package io.cusinart.core.node;

import com.typesafe.config.Config;

/**
 * The settings that decide how a node joins its cluster. Immutable.
 *
 * @param waitForCluster false if the node joins in the background
 * @param clientJoins true if a client becomes a member although it could be thin
 * @param daemon true if the node's threads do not keep the JVM alive
 */
record JoinSettings(boolean waitForCluster, boolean clientJoins, boolean daemon) {
  static final String CLIENT_JOIN = "cusinart.client.join";

  private static final String DAEMON = "pekko.daemonic";

  static JoinSettings from(Config config) {
    return new JoinSettings(
        config.getBoolean("cusinart.node.wait-for-cluster"),
        config.getBoolean(CLIENT_JOIN),
        config.hasPath(DAEMON) && config.getBoolean(DAEMON));
  }
}
