package io.cusinart.core.joining.client;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.client.ClusterFinder.Address;
import io.cusinart.core.joining.client.ClusterFinder.Choice;
import io.cusinart.core.joining.client.ClusterFinder.Profile;
import io.cusinart.core.joining.client.ClusterFinder.Up;
import io.cusinart.core.membership.seeds.ReplicaSettings;
import io.cusinart.core.membership.seeds.SeedResolver;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TlsSettings;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Completes the settings of a client from its cluster and its certificate, and holds the SSH tunnel
 * of a profile. Thread-safe.
 */
public final class ClientSettings implements AutoCloseable {
  /** The system property by which {@code cusinart submit} names the nodes, separated by commas. */
  public static final String ADDRESSES = "cusinart-command.connect";

  /** The system property by which a worker gives its name to a driver that it starts. */
  public static final String DRIVER_OF = "cusinart-command.driver-of";

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int MAX_NAME_PREFIX = 40;

  private final NodeSettings client;
  private final Optional<ProfileSeeds> profile;

  private ClientSettings(NodeSettings client, Optional<ProfileSeeds> profile) {
    this.client = client;
    this.profile = profile;
  }

  /**
   * Returns the settings of a client with seeds, the cluster's name, and a name and address of its
   * own. Blocks while it asks a node.
   *
   * @throws RuntimeFailure if no node answers, or the node cannot connect to this machine
   */
  public static NodeSettings complete(NodeSettings given) {
    try (ClientSettings located = locate(given)) {
      return located.contact();
    }
  }

  /**
   * Finds the seeds, and chooses the client's name and address. For a profile, it blocks until a
   * worker has answered, if necessary through an SSH tunnel, which stays open until {@link #close}.
   */
  public static ClientSettings locate(NodeSettings given) {
    Choice choice = given.seeds().isEmpty() ? findCluster() : null;
    return switch (choice) {
      case null -> ofSeeded(given, Optional.empty());
      case Address(String named) ->
          ofSeeded(given.withSeeds(List.of(named.split(",", -1))), Optional.empty());
      case Profile(ClusterProfile own) -> ofProfile(own, own.withCertificate(given));
      case Up up -> ofSeeded(given.withSeeds(UpClusters.seedsOf(up)), Optional.empty());
    };
  }

  private static ClientSettings ofProfile(ClusterProfile own, NodeSettings certified) {
    ProfileSeeds seeds = ProfileSeeds.open(own, certified);
    try {
      return ofSeeded(certified.withSeeds(seeds.addresses()), Optional.of(seeds));
    } catch (RuntimeException failed) {
      seeds.close();
      throw failed;
    }
  }

  private static ClientSettings ofSeeded(NodeSettings seeded, Optional<ProfileSeeds> profile) {
    NodeSettings client = withAddress(seeded);
    return new ClientSettings(ReplicaSettings.complete(client.withName(nameOf(client))), profile);
  }

  /** Takes the name, the address and the seeds as they are given. */
  public static ClientSettings ofNamed(NodeSettings named) {
    return new ClientSettings(ReplicaSettings.complete(named.asClient()), Optional.empty());
  }

  /** Tests if a worker has started this process to run a program. */
  public static boolean isDriver() {
    return System.getProperty(DRIVER_OF) != null;
  }

  /** Returns the settings, in which the cluster's name is still the configured one. */
  public NodeSettings settings() {
    return client;
  }

  /**
   * Returns the name of the seeds' cluster. Blocks while it asks them.
   *
   * @throws RuntimeFailure if no node answers
   */
  public String askClusterName() {
    return askSeeds(client, node -> node.introduction().cluster());
  }

  /**
   * Returns the settings with which the client can become a member. Blocks while it asks a node.
   *
   * @throws RuntimeFailure if no node answers, or the node cannot connect to this machine
   */
  public NodeSettings contact() {
    if (profile.filter(ProfileSeeds::isTunnel).isPresent()) {
      throw new RuntimeFailure.Unavailable(
          "only SSH leads to the workers, but this client must join as a member, because of its settings or those of a worker; `cusinart submit` without --local runs the program in the cluster instead",
          RETRY_DELAY);
    }
    Contact contact = contactSeed(client);
    if (contact.problem().isPresent()) {
      String advice =
          !isDriver()
              ? ", as behind NAT, a firewall or a forwarded port; `cusinart submit` without --local runs the program in the cluster instead"
              : ", where main runs; set cusinart.drivers.first-port on the workers, and let them reach each other at those ports";
      throw new RuntimeFailure.Unavailable(contact.problem().get() + advice, RETRY_DELAY);
    }
    return client.withCluster(contact.cluster());
  }

  /** Closes the SSH tunnel, if there is one. Idempotent. */
  @Override
  public void close() {
    profile.ifPresent(ProfileSeeds::close);
  }

  /**
   * Returns the reason why a client with these settings and seeds could not join, although it
   * reaches a seed. Blocks while it asks the seed.
   *
   * @throws RuntimeFailure if no node answers
   */
  public static Optional<String> findObstacle(NodeSettings seeded) {
    NodeSettings client = SeedResolver.withOwnHost(withAddress(seeded));
    Optional<PeerIdentity> certified = identityOf(client);
    if (certified.filter(own -> !own.may(Role.NODE)).isPresent()) {
      return Optional.of("the certificate lacks the role node");
    }
    if (certified.filter(own -> !own.isAt(client.host())).isPresent()) {
      return Optional.of("the certificate is not for this machine's address " + client.host());
    }
    return contactSeed(client).problem();
  }

  private static NodeSettings withAddress(NodeSettings seeded) {
    return withOwnCertificate(seeded).asClient().withHost(hostOf(seeded));
  }

  /** Resolves a directory that has a subdirectory with the certificate of each node. */
  private static NodeSettings withOwnCertificate(NodeSettings settings) {
    TlsSettings tls = settings.kernel().tls();
    Path own = Path.of(tls.directory(), settings.name().value());
    return tls.enabled() && Files.isDirectory(own) ? settings.withTls(own.toString()) : settings;
  }

  private static Choice findCluster() {
    String named = System.getProperty(ADDRESSES, "");
    return ClusterFinder.ofUser().find(named.isEmpty() ? null : named, null, null);
  }

  /** The name of a seed's cluster, and the reason why the seed cannot connect to the client. */
  private record Contact(String cluster, Optional<String> problem) {}

  private static Contact contactSeed(NodeSettings client) {
    return askSeeds(
        client,
        node -> {
          OperatorReply.Introduction seed = node.introduction();
          return new Contact(seed.cluster(), ConnectBackCheck.findProblem(node, seed, client));
        });
  }

  /** Returns the result for the first seed that answers. */
  private static <T> T askSeeds(NodeSettings client, Function<OperatorClient, T> question) {
    List<String> seeds = SeedResolver.expand(client.seeds());
    for (int i = 0; ; i++) {
      try (OperatorClient node = OperatorClient.of(seeds.get(i), withOwnCertificate(client))) {
        return question.apply(node);
      } catch (RuntimeFailure silent) {
        if (i == seeds.size() - 1) {
          throw silent;
        }
      }
    }
  }

  private static Optional<PeerIdentity> identityOf(NodeSettings settings) {
    TlsSettings tls = settings.kernel().tls();
    return tls.enabled()
        ? Optional.of(TlsIdentity.load(Path.of(tls.directory()), InstantSource.system()).self())
        : Optional.empty();
  }

  /** With TLS, the name of a node must be that of its certificate, or that of a driver. */
  private static String nameOf(NodeSettings settings) {
    String worker = System.getProperty(DRIVER_OF);
    if (worker != null) {
      return PeerIdentity.driverName(new NodeId(worker), ThreadLocalRandom.current().nextInt())
          .value();
    }
    Optional<PeerIdentity> certified = identityOf(settings);
    if (certified.isPresent()) {
      PeerIdentity own = certified.get();
      return (own.mayBeNamed(settings.name()) ? settings.name() : own.name()).value();
    }
    return withSuffix(settings.name(), ThreadLocalRandom.current().nextInt()).value();
  }

  /** Returns a name that is unique with high probability, for a client without a certificate. */
  public static NodeId withSuffix(NodeId name, int random) {
    String given = name.value();
    String prefix =
        given.equals("node")
            ? "client"
            : given.substring(0, Math.min(given.length(), MAX_NAME_PREFIX));
    return new NodeId(prefix + "-" + HexFormat.of().toHexDigits(random));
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
