package io.cusinart.core.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.security.TlsIdentity;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TlsSettings;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Completes the settings of a client from what the cluster and the certificate tell. */
public final class ClientSettings {
  /** The system property by which {@code cusinart submit} names the nodes, separated by commas. */
  public static final String ADDRESSES = "cusinart-command.connect";

  private static final int MAX_PROBED = 3;
  private static final int MAX_NAME_PREFIX = 40;

  private ClientSettings() {}

  /**
   * Returns the settings of a client with seeds, the cluster's name, and a name and address of its
   * own. Blocks while it asks a node.
   *
   * @throws RuntimeFailure if no node answers
   */
  public static NodeSettings complete(NodeSettings given) {
    NodeSettings seeded =
        withOwnCertificate(given.seeds().isEmpty() ? given.withSeeds(findSeeds()) : given);
    return seeded
        .asClient()
        .withCluster(askForCluster(seeded))
        .withName(nameOf(seeded))
        .withHost(hostOf(seeded));
  }

  /** Resolves a directory that has a subdirectory with the certificate of each node. */
  private static NodeSettings withOwnCertificate(NodeSettings settings) {
    TlsSettings tls = settings.kernel().tls();
    Path own = Path.of(tls.directory(), settings.name().value());
    return tls.enabled() && Files.isDirectory(own) ? settings.withTls(own.toString()) : settings;
  }

  private static List<String> findSeeds() {
    String named = System.getProperty(ADDRESSES, "");
    return named.isEmpty()
        ? UpClusters.addressesIn(UpClusters.ofUser().find(Path.of("")))
        : List.of(named.split(",", -1));
  }

  private static String askForCluster(NodeSettings settings) {
    List<String> seeds = settings.seeds().stream().limit(MAX_PROBED).toList();
    for (int i = 0; ; i++) {
      try (OperatorClient node = OperatorClient.of(seeds.get(i), settings)) {
        return node.introduction().cluster();
      } catch (RuntimeFailure.Unavailable silent) {
        if (i == seeds.size() - 1) {
          throw silent;
        }
      }
    }
  }

  /** With TLS, the name of a node must be that of its certificate. */
  private static String nameOf(NodeSettings settings) {
    TlsSettings tls = settings.kernel().tls();
    if (tls.enabled()) {
      return TlsIdentity.load(Path.of(tls.directory()), InstantSource.system())
          .self()
          .name()
          .value();
    }
    String given = settings.name().value();
    String prefix =
        given.equals("node")
            ? "client"
            : given.substring(0, Math.min(given.length(), MAX_NAME_PREFIX));
    return prefix + "-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
  }

  /** Replaces the loopback address by the one of the route to a remote cluster. Sends nothing. */
  private static String hostOf(NodeSettings settings) {
    HostPort seed = HostPort.of(settings.seeds().getFirst());
    var remote = new InetSocketAddress(seed.host(), seed.port());
    if (!settings.host().equals("127.0.0.1")
        || remote.isUnresolved()
        || remote.getAddress().isLoopbackAddress()) {
      return settings.host();
    }
    try (var socket = new DatagramSocket()) {
      socket.connect(remote);
      return socket.getLocalAddress().getHostAddress();
    } catch (IOException _) {
      return settings.host();
    }
  }
}
