package io.cusinart.sharding.replication;

import static io.cusinart.core.membership.seeds.AddressSurvey.addressesOf;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.seeds.AddressProbe;
import io.cusinart.core.membership.seeds.AddressSurvey;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.MemberLocation;
import io.cusinart.sharding.internal.directory.MemberRegistry;
import io.cusinart.sharding.internal.directory.TableState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the addresses of a store's members, and an {@link AddressSurvey} of those that are missing.
 * Called by one thread at a time.
 */
final class MissingMembers {

  private final KernelServices node;
  private final MemberRegistry registry;
  private final MemberDirectory directory;
  private final Optional<AddressProbe> probe;

  /** The replicas that were in the cluster while there was no store, by name. */
  private final Map<String, MemberLocation> witnesses = new HashMap<>();

  private CompletableFuture<?> surveying = CompletableFuture.completedFuture(null);
  private volatile AddressSurvey survey = AddressSurvey.EMPTY;

  MissingMembers(KernelServices node, MemberRegistry registry, MemberDirectory directory) {
    this.node = node;
    this.registry = registry;
    this.directory = directory;
    this.probe = node.findService(AddressProbe.class);
  }

  /** Records the addresses of the members that are present. */
  void noteAddresses(MembershipView view) {
    for (NodeInfo each : view.nodes()) {
      directory
          .memberOf(PeerId.of(each))
          .ifPresent(member -> registry.addAddress(member, locate(survey, each.address())));
    }
  }

  /**
   * Starts a survey on another thread, unless one is running.
   *
   * @param connecting false to resolve the seeds only
   */
  void refresh(MembershipView view, boolean connecting) {
    if (probe.isEmpty() || !surveying.isDone()) {
      return;
    }
    var addresses = new TreeSet<String>();
    if (connecting) {
      missing()
          .forEach(each -> registry.addressOf(each).ifPresent(at -> addresses.add(at.address())));
      witnesses.values().forEach(each -> addresses.add(each.address()));
    }
    surveying =
        CompletableFuture.supplyAsync(
                () -> survey.resolveAgain(probe.get()), node.scheduler()::execute)
            .thenComposeAsync(
                next ->
                    connecting
                        ? next.askOutside(probe.get(), view, addresses)
                        : CompletableFuture.completedStage(next),
                node.scheduler()::execute)
            .thenAccept(next -> survey = next);
  }

  private static MemberLocation locate(AddressSurvey survey, String address) {
    return new MemberLocation(address, survey.seedOf(address).orElse(null));
  }

  /** Tests if a member is this node or in its cluster. */
  boolean isPresent(long member) {
    return member == directory.self()
        || (directory.peerOf(member) != null && !directory.isReplaced(member));
  }

  private List<Long> missing() {
    return directory.table().rows().stream()
        .flatMap(row -> row.members().members().stream())
        .distinct()
        .filter(each -> !isPresent(each) && !directory.isReplaced(each))
        .toList();
  }

  /**
   * Returns the names of the replicas of this node's seed that have ended since the last call.
   * Called while there is no store, whose creation waits for them.
   */
  List<String> pollEndedReplicas(MembershipView view) {
    AddressSurvey latest = survey;
    for (NodeInfo each : view.nodes()) {
      MemberLocation at = locate(latest, each.address());
      if (at.seed() != null) {
        witnesses.put(each.id().value(), at);
      }
    }
    Set<String> cluster = addressesOf(view);
    List<String> present = view.others().stream().map(each -> each.id().value()).toList();
    var ended = new TreeMap<>(witnesses);
    present.forEach(ended::remove);
    ended.values().removeIf(at -> !latest.hasEnded(at.address(), at.seed(), cluster));
    if (!latest.outsiders(cluster).isEmpty()) {
      return List.of();
    }
    witnesses.keySet().removeAll(ended.keySet());
    return List.copyOf(ended.keySet());
  }

  /** Returns the name or address of a node that is out of reach and may still run the store. */
  Optional<String> findUnaccounted(MembershipView view) {
    AddressSurvey latest = survey;
    return findAbsentMember(view, latest)
        .or(() ->
            latest.outsiders(addressesOf(view)).stream()
                .findFirst()
                .filter(_ -> !missing().isEmpty()));
  }

  /** Tests if no worker is suspected, and each member of the store is present or has ended. */
  boolean areAllPresentOrEnded(MembershipView view) {
    return findAbsentMember(view, survey).isEmpty();
  }

  private Optional<String> findAbsentMember(MembershipView view, AddressSurvey latest) {
    List<Long> missing = missing();
    Map<PeerId, TableState> states = directory.census().states();
    var taken = new HashSet<String>();
    for (NodeInfo each : view.nodes()) {
      TableState state = states.get(PeerId.of(each));
      if (each.worker() && each.state() == NodeState.SUSPECTED) {
        return Optional.of(each.id().value());
      } else if (state != null && !missing.contains(state.member())) {
        taken.add(each.address());
      }
    }
    return missing.stream()
        .filter(each ->
            registry
                .addressOf(each)
                .filter(at -> latest.hasEnded(at.address(), at.seed(), taken))
                .isEmpty())
        .findFirst()
        .map(directory::nodeOf);
  }
}
