package io.cusinart.core.membership;

import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The answers that nodes and programs of release 14 still ask for. They take silence for an older
 * peer, whereas this release relies on the {@linkplain ProtocolPolicy protocol number}. Release 16
 * deletes this class with its uses. Pure.
 */
public final class Release14 {

  /** Every member of release 14 has this role, whatever its settings, and no earlier one has. */
  private static final String SHARED_COMPUTATIONS = "cusinart-shared-computations";

  private static final List<String> ROLES_OF_MEMBERS =
      List.of(
          "cusinart-state-2",
          "cusinart-utc-results",
          "cusinart-isolation",
          "cusinart-job-inputs",
          SHARED_COMPUTATIONS);

  private static final List<String> ROLES_OF_WORKERS_WITH_CHANNELS =
      List.of("cusinart-resumption", "cusinart-independent-elements");

  private Release14() {}

  /** Returns the member roles without which release 14 would not use the features of a node. */
  public static List<String> featureRoles(NodeSettings settings) {
    return settings.worker() && settings.kernel().transport().enabled()
        ? Stream.concat(ROLES_OF_MEMBERS.stream(), ROLES_OF_WORKERS_WITH_CHANNELS.stream()).toList()
        : ROLES_OF_MEMBERS;
  }

  /** Returns the protocol number of a member that announces none. */
  static int protocolOf(Set<String> roles) {
    return roles.contains(SHARED_COMPUTATIONS) ? 14 : ProtocolPolicy.UNNUMBERED;
  }
}
