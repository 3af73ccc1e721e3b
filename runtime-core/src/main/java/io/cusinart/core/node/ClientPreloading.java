package io.cusinart.core.node;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.SerializationSettings;
import io.cusinart.core.transport.StreamManager;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;

/**
 * Loads the libraries that a client needs on a second thread, while the first one finds the cluster
 * and builds the client. Most of the time of a JVM's first connection is spent on loading classes.
 * Stateless.
 */
final class ClientPreloading {

  private ClientPreloading() {}

  /** Starts the thread, which ends by itself, and at once if the classes are loaded. */
  static void start(SerializationSettings serialization) {

    Thread.ofPlatform().daemon().name("cusinart-preload").start(() -> run(serialization));
  }

  private static void run(SerializationSettings serialization) {
    try {
      StreamManager.loadNetty();
      var _ = ManagementFactory.getOperatingSystemMXBean();
      var _ =
          new RecordFormat<>(NodeInfo.class)
              .encode(new NodeInfo(new NodeId("client"), 1, "", Set.of(), false, NodeState.UP));
      // The platform's loader has no serializers of the application, whose code must not run here.
      var _ =
          UserObjectCodec.create(serialization, ClassLoader.getPlatformClassLoader())
              .encode(List.of(0));
    } catch (LinkageError | RuntimeException _) {
      // The client reports a conflicting library or a lack of resources when it meets them.
    }
  }
}
