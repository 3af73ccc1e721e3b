package io.cusinart.core.membership;

import io.cusinart.api.NodeId;
import io.cusinart.core.settings.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Encodes a node's name, port, kind, labels and protocol number as member roles, and decodes them.
 * Pure.
 */
public final class MemberRoles {

  /** Role of every worker. Only members with this role vote when a partition is resolved. */
  public static final String WORKER = "cusinart-worker";

  /** Role of members that run a {@link PartitionResolver} instead of another resolver. */
  static final String RESOLVER = "cusinart-resolver";

  /** Role of members that answer health checks over the service layer, which needs channels. */
  public static final String HEALTH_CALLS = "cusinart-health-calls";

  /** Role of workers that load the builds of clients, and accept their ordinary classes. */
  public static final String SHIPPING = "cusinart-shipping";

  /** Role of workers that can run tasks in child JVMs. */
  public static final String CHILD_JVMS = "cusinart-child-jvms";

  /** Role of workers that grant leases to thin clients, which needs channels. */
  public static final String LEASES = "cusinart-leases";

  private static final String NAME = "cusinart-name-";
  private static final String LABEL = "cusinart-label-";
  private static final String PORT = "cusinart-port-";
  private static final String PROTOCOL = "cusinart-protocol-";

  private MemberRoles() {}

  /**
   * Returns the member roles for the given settings.
   *
   * @param port port that other nodes connect to
   */
  public static List<String> of(NodeSettings settings, int port) {
    var roles = new ArrayList<String>();
    roles.add(NAME + settings.name());
    roles.add(PORT + port);
    roles.add(ofProtocol(ProtocolPolicy.CURRENT));
    settings.labels().stream().sorted().map(LABEL::concat).forEach(roles::add);
    if (settings.worker()) {
      roles.add(WORKER);
    }
    return List.copyOf(roles);
  }

  /** Returns the role that announces a protocol number. */
  public static String ofProtocol(int number) {
    return PROTOCOL + number;
  }

  /**
   * Returns the protocol number in the roles. Returns empty if they have no name either, like those
   * of a foreign program, or of a thin client that announces no number.
   */
  static Optional<Integer> protocol(Set<String> roles) {
    return number(roles, PROTOCOL)
        .or(() ->
            roles.stream().anyMatch(role -> role.startsWith(NAME))
                ? Optional.of(ProtocolPolicy.UNNUMBERED)
                : Optional.empty());
  }

  /**
   * Returns the node name in the roles, the first one if there are several. Returns {@code
   * otherwise} for a foreign program that joined without a valid name.
   */
  public static NodeId name(Set<String> roles, String otherwise) {
    return roles.stream()
        .filter(role -> role.startsWith(NAME))
        .sorted()
        .flatMap(role -> parse(role.substring(NAME.length())).stream())
        .findFirst()
        .orElseGet(() -> new NodeId(otherwise));
  }

  private static Optional<NodeId> parse(String name) {
    try {
      return Optional.of(new NodeId(name));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  static Set<String> labels(Set<String> roles) {
    return roles.stream()
        .filter(role -> role.startsWith(LABEL))
        .map(role -> role.substring(LABEL.length()))
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns the port in the roles, or {@code otherwise} for a foreign program that joined without
   * one.
   */
  static int port(Set<String> roles, int otherwise) {
    return number(roles, PORT).orElse(otherwise);
  }

  private static Optional<Integer> number(Set<String> roles, String prefix) {
    return roles.stream()
        .filter(role -> role.startsWith(prefix) && role.matches(prefix + "[0-9]{1,5}"))
        .sorted()
        .findFirst()
        .map(role -> Integer.parseInt(role.substring(prefix.length())));
  }

  static boolean worker(Set<String> roles) {
    return roles.contains(WORKER);
  }
}
