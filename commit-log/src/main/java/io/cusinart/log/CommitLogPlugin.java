package io.cusinart.log;

import com.typesafe.config.Config;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.services.Registration;
import io.cusinart.log.internal.client.LogConnection;
import io.cusinart.log.internal.client.LogServiceSettings;
import io.cusinart.log.internal.server.AccessList;
import io.cusinart.log.internal.server.LogServer;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The service {@code log}: this node's replicas of the commit logs, and their port for HTTP and
 * gRPC. Provides {@link CommitLogs}. Thread-safe.
 */
public final class CommitLogPlugin implements NodePlugin, AutoCloseable {

  private final Deque<Registration> parts = new ConcurrentLinkedDeque<>();

  /** Creates the plugin, which takes its settings from its node. */
  public CommitLogPlugin() {}

  @Override
  public Optional<String> name() {
    return Optional.of(LogConnection.NAME);
  }

  @Override
  public int order() {
    return -150;
  }

  @Override
  public Set<Class<?>> provides() {
    return Set.of(CommitLogs.class);
  }

  @Override
  public void checkSettings(Config config) {
    var _ = LogServiceSettings.from(config);
  }

  @Override
  public void start(KernelServices node) {
    var settings =
        LogServiceSettings.from(
            node.config(), node.findService(Cusinart.class).flatMap(Cusinart::probes));
    try {
      AccessList access = AccessList.open(node, settings.acl());
      parts.push(access::close);
      LogConnection connection = LogConnection.ofWorker(node, settings);
      parts.push(connection::close);
      LogServer server = LogServer.start(node, settings, connection, access);
      parts.push(server::close);
      node.publishAddress(LogConnection.NAME, server.address());
      parts.push(node.beforeLeaving(this::close));
      parts.push(node.provide(CommitLogs.class, CommitLogs.ofNode(node, connection)));
    } catch (RuntimeException failed) {
      close();
      throw failed;
    }
  }

  @Override
  public void provideOnClient(KernelServices client) {
    // The first open provides the instance that lasts as long as the node.
    var _ = CommitLogs.ofClient(client);
  }

  /** Ends all streams and stops the replicas of this node. Blocks for a few seconds at most. */
  @Override
  public void close() {
    for (Registration each; (each = parts.poll()) != null; ) {
      each.close();
    }
  }
}
