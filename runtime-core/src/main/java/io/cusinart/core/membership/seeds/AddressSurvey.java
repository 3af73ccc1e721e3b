package io.cusinart.core.membership.seeds;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.seeds.AddressProbe.Answer;
import io.cusinart.core.membership.seeds.AddressProbe.Listing;
import io.cusinart.core.services.MembershipView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The evidence that processes have ended rather than been paused or partitioned, see decision 0040.
 * Neither silence nor the removal from the cluster counts. Immutable.
 *
 * @param listing the addresses of the seed's name that has this node's address
 * @param answers the results of the probes
 */
public record AddressSurvey(Optional<Listing> listing, Map<String, Answer> answers) {

  public static final AddressSurvey EMPTY = new AddressSurvey(Optional.empty(), Map.of());

  /** Returns the addresses of the nodes in a cluster. */
  public static Set<String> addressesOf(MembershipView view) {
    return view.nodes().stream()
        .filter(each -> each.state() != NodeState.DOWN)
        .map(NodeInfo::address)
        .collect(Collectors.toSet());
  }

  /** Begins the next survey with a new lookup of the name. Blocks. */
  public AddressSurvey resolveAgain(AddressProbe probe) {
    // A failed lookup must not hide the replicas outside the cluster.
    return new AddressSurvey(probe.findOwnListing().or(this::listing), Map.of());
  }

  /**
   * Probes those of the listed and the further addresses that are outside the cluster. Blocks
   * during name lookups.
   */
  public CompletionStage<AddressSurvey> askOutside(
      AddressProbe probe, MembershipView view, Set<String> further) {
    var addresses = new TreeSet<>(further);
    listing.ifPresent(each -> addresses.addAll(each.addresses()));
    addresses.removeAll(addressesOf(view));
    var found = new ConcurrentHashMap<String, Answer>();
    return CompletableFuture.allOf(
            addresses.stream()
                .map(each -> probe.ask(each, view).thenAccept(answer -> found.put(each, answer)))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> new AddressSurvey(listing, Map.copyOf(found)));
  }

  /** Returns the seed whose name lists an address. */
  public Optional<String> seedOf(String address) {
    return listing.filter(each -> each.addresses().contains(address)).map(Listing::seed);
  }

  /**
   * Tests if the process of a missing member has ended.
   *
   * @param seed the seed that listed its address while it was present
   * @param taken the addresses at which other members run in this node's cluster
   */
  public boolean hasEnded(String address, @Nullable String seed, Set<String> taken) {
    if (taken.contains(address)) {
      return true;
    }
    Answer answer = answers.get(address);
    boolean delisted =
        listing
            .filter(each -> each.seed().equals(seed))
            .filter(each -> !each.addresses().contains(address))
            .isPresent();
    return answer == Answer.CLOSED || (answer == Answer.UNREACHABLE && delisted);
  }

  /** Returns the listed addresses at which a replica may run outside the cluster. */
  public List<String> outsiders(Set<String> cluster) {
    return listing.stream()
        .flatMap(each -> each.addresses().stream())
        .filter(each -> !cluster.contains(each))
        .filter(each -> answers.get(each) != Answer.CLOSED && answers.get(each) != Answer.MEMBER)
        .sorted()
        .toList();
  }
}
