package io.cusinart.core.node;

import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.SerializationSettings;
import io.cusinart.core.transport.StreamManager;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads Netty and Kryo on a second thread, while the first one finds the cluster and builds the
 * client. Most of the time of a JVM's first connection is spent on loading classes. Stateless.
 *
 * <p>Two threads can deadlock if they enter a cycle of class initializers at different classes. So
 * the first thread waits for Netty before it uses it, and both reach Kryo by the same calls.
 */
final class ClientPreloading {

  /** Also initializes SLF4J on the first thread, before Netty asks it for loggers. */
  private static final Logger LOG = LoggerFactory.getLogger(ClientPreloading.class);

  private ClientPreloading() {}

  /** Starts the thread, which ends by itself, and at once if the classes are loaded. */
  static void start(SerializationSettings serialization) {

    Thread.ofPlatform().daemon().name("cusinart-preload").start(() -> run(serialization));
  }

  private static void run(SerializationSettings serialization) {
    try {
      StreamManager.loadNetty();

      // The platform's loader has no serializers of the application, whose code must not run here.
      var _ =
          UserObjectCodec.create(serialization, ClassLoader.getPlatformClassLoader())
              .encode(List.of(0));
    } catch (LinkageError | RuntimeException failed) {
      // The client reports a conflicting library or a lack of resources when it meets them.
      LOG.debug("The libraries of a client cannot be preloaded", failed);
    }
  }
}
