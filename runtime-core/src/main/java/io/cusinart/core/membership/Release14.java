package io.cusinart.core.membership;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The answers that nodes and programs of release 14 still ask for. They take silence for an older
 * peer, whereas this release relies on the {@linkplain ProtocolPolicy protocol number}. Release 16
 * deletes this class with its uses. Pure.
 *
 * <p>These answers go with it. They cannot be here, because their class names are protocol, or
 * because they are one case of another decision:
 *
 * <ul>
 *   <li>the tasks {@code CapacityProbe.CheckPack}, {@code Steps.KeyOf}, {@code WorkerVersions} and
 *       {@code FileDatasets.RecordReader}, with their fingerprints;
 *   <li>the digest in {@code ReplicaRequest.read}, the token in the reply to {@code Describe}, and
 *       the reply to a refused save in {@code EntityStore.propose};
 *   <li>the task {@code ActorTask.Calls}, with {@code CallSender.isOnRelease14} and its uses;
 *   <li>{@code TimeFormatHeader}, once UTC is the default of shared results;
 *   <li>a build without its environment in {@code BuildNegotiation}, and a request for a lease
 *       without a number in {@code LeaseTable}.
 * </ul>
 */
public final class Release14 {

  /** The magics with which release 14 opens the streams of some protocols, by their names. */
  public static final Map<String, Integer> STREAM_MAGICS = Map.of("state", (int) 'R');

  /** Unless all reports of the file store say this, release 14 does not pack small objects. */
  public static final boolean READS_PACKS = true;

  /** Without this role, release 14 would let a crashing input end two workers at once. */
  public static final String SUPERVISED_ROLE = "cusinart-supervised-0-";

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

  /** Tests if a member is a worker of release 14, which cannot host or find named actors. */
  public static boolean isWorker(NodeInfo node, Set<String> roles) {
    return node.worker()
        && node.state() != NodeState.DOWN
        && MemberRoles.protocol(roles).filter(protocol -> protocol == 14).isPresent();
  }

  /** Returns the members that run release 14. */
  public static Set<Long> incarnationsIn(NodeManager nodes) {
    return nodes.snapshot().stream()
        .flatMap(each -> ProtocolPolicy.Peer.of(each.info(), each.roles()).stream())
        .filter(peer -> peer.protocol() == 14)
        .map(peer -> peer.node().incarnation())
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the protocol number of a member that announces none. */
  static int protocolOf(Set<String> roles) {
    return roles.contains(SHARED_COMPUTATIONS) ? 14 : ProtocolPolicy.UNNUMBERED;
  }
}
