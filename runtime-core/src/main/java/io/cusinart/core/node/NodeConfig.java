package io.cusinart.core.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.membership.monitoring.MemberProfile;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.SubmissionSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.support.NodeVersion;
import io.cusinart.core.transport.artery.ArteryTls;
import io.cusinart.core.transport.security.TlsIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Translates a node's settings into the configuration of its actor system. */
final class NodeConfig {

  /**
   * Maximum length of the outbound queue. It costs at most 7 MB of heap, plus half a MB for each
   * connected node.
   */
  private static final int MAX_QUEUE_LENGTH = 131_072;

  private static final int MIN_QUEUE_LENGTH = 32_768;

  private static final int MESSAGE_OVERHEAD = 64 * 1_024;

  private static final String PROVIDER = "pekko.actor.provider";

  /** Replaces the section {@code pekko} for the node, if the application has its own actors. */
  private static final String NODE_SECTION = "cusinart-node.pekko";

  private static final Set<String> PROVIDERS_WITHOUT_CLUSTER =
      Set.of(
          "local",
          "remote",
          "org.apache.pekko.actor.LocalActorRefProvider",
          "org.apache.pekko.remote.RemoteActorRefProvider");

  private NodeConfig() {}

  /**
   * Returns the configuration. In order of precedence: settings, the application's configuration,
   * {@code cusinart-node.conf}, defaults of the libraries.
   *
   * @param port port that other nodes connect to
   */
  static Config of(NodeSettings settings, Optional<TlsIdentity> identity, int port) {
    return of(settings, identity, port, ConfigFactory.defaultApplication());
  }

  /**
   * Ignores the application's section {@code pekko} if it describes another actor system: if the
   * node has its own section, or cannot run with the provider.
   */
  static Config of(
      NodeSettings settings, Optional<TlsIdentity> identity, int port, Config application) {
    Config shared = merge(settings, identity, port, application);
    boolean hasSection = shared.hasPath(NODE_SECTION);
    if (!hasSection && !PROVIDERS_WITHOUT_CLUSTER.contains(shared.getString(PROVIDER))) {
      return shared;
    }
    Config section = hasSection ? shared.getConfig(NODE_SECTION) : ConfigFactory.empty();
    return merge(
            settings,
            identity,
            port,
            section.atKey("pekko").withFallback(shared.withoutPath("pekko")))
        .withValue(PROVIDER, ConfigValueFactory.fromAnyRef("cluster"));
  }

  private static Config merge(
      NodeSettings settings, Optional<TlsIdentity> identity, int port, Config application) {
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.remote.artery.transport", ArteryTls.transport(identity),
                "pekko.remote.artery.canonical.hostname", settings.host(),
                "pekko.cluster.roles", roles(settings, port),
                "pekko.cluster.seed-nodes", List.of()))
        .withFallback(ConfigFactory.parseMap(actorPorts(settings.kernel().transport())))
        .withFallback(ConfigFactory.parseMap(actorBind(settings)))
        .withFallback(ConfigFactory.defaultOverrides())
        .withFallback(application)
        .withFallback(
            ConfigFactory.parseMap(
                Map.of(
                    "pekko.remote.artery.advanced.outbound-message-queue-size",
                    outboundQueueLength(settings.kernel().execution().submission()))))
        .withFallback(
            ConfigFactory.parseResources(
                NodeConfig.class.getClassLoader(),
                "cusinart-node.conf",
                ConfigParseOptions.defaults().setAllowMissing(false)))
        .withFallback(
            ClassPathCheck.requireReference(Thread.currentThread().getContextClassLoader()))
        .resolve();
  }

  private static List<String> roles(NodeSettings settings, int port) {
    var roles = new ArrayList<>(MemberRoles.of(settings, port));
    roles.add(NodeVersion.ownRole());
    if (settings.kernel().transport().enabled()) {
      roles.add(MemberRoles.HEALTH_CALLS);
      roles.add(profile(settings).toRole());
      if (settings.worker()) {
        roles.add(MemberRoles.LEASES);
      }
    }
    return roles;
  }

  /** Returns the limits and resources of a node. */
  static MemberProfile profile(NodeSettings settings) {
    KernelSettings kernel = settings.kernel();
    return new MemberProfile(
        (long) kernel.serialization().maxBytes() + MESSAGE_OVERHEAD,
        settings.worker() ? kernel.execution().effectiveCpuThreads() : 0,
        Runtime.getRuntime().maxMemory());
  }

  private static Map<String, String> actorBind(NodeSettings settings) {
    return settings.bind().isEmpty()
        ? Map.of()
        : Map.of("pekko.remote.artery.bind.hostname", settings.bind());
  }

  /**
   * Returns the ports of the actor system. The bind port is included only if a different port is
   * advertised, because it would otherwise override one that is set by a system property.
   */
  private static Map<String, Integer> actorPorts(TransportSettings transport) {
    String advertised = "pekko.remote.artery.canonical.port";
    return transport.advertisedActorPort() == 0
        ? Map.of(advertised, transport.actorPort())
        : Map.of(
            advertised,
            transport.advertisedActorPort(),
            "pekko.remote.artery.bind.port",
            transport.actorPort());
  }

  /**
   * Returns the length of Artery's outbound queue, which silently drops messages when it is full
   * (default 3,072). On a submitter it must hold a request and a cancellation for each task in
   * flight; on an executor, the replies.
   */
  private static int outboundQueueLength(SubmissionSettings submission) {
    return Math.clamp(2L * submission.maxInFlight(), MIN_QUEUE_LENGTH, MAX_QUEUE_LENGTH);
  }
}
