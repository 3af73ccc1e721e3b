package io.cusinart.sharding.replication;

import io.cusinart.core.internal.seeds.AddressProbe.Answer;
import io.cusinart.core.internal.seeds.AddressProbe.Listing;
import io.cusinart.sharding.internal.directory.MemberLocation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The evidence that processes have ended rather than been partitioned, see decision 0040. Neither
 * silence nor the removal from the cluster counts. Pure.
 *
 * @param listing the addresses of the seed's name that has this node's address
 * @param answers the results of attempts to connect
 */
record AddressSurvey(Optional<Listing> listing, Map<String, Answer> answers) {

  static final AddressSurvey EMPTY = new AddressSurvey(Optional.empty(), Map.of());

  /** Returns the address of a member that is present, with the seed that lists it. */
  MemberLocation locate(String address) {
    Optional<Listing> listed = listing.filter(each -> each.addresses().contains(address));
    return new MemberLocation(address, listed.map(Listing::seed).orElse(null));
  }

  /**
   * Tests if the process of a missing member has ended.
   *
   * @param taken the addresses at which other members run in this node's cluster
   */
  boolean hasEnded(MemberLocation missing, Set<String> taken) {
    if (taken.contains(missing.address())) {
      return true;
    }
    Answer answer = answers.get(missing.address());
    boolean delisted =
        listing
            .filter(each -> each.seed().equals(missing.seed()))
            .filter(each -> !each.addresses().contains(missing.address()))
            .isPresent();
    return answer == Answer.CLOSED || (answer == Answer.UNREACHABLE && delisted);
  }

  /** Returns the listed addresses that are not among those of this node's cluster. */
  List<String> listedOutside(Set<String> cluster) {
    return listing.stream()
        .flatMap(each -> each.addresses().stream())
        .filter(each -> !cluster.contains(each))
        .sorted()
        .toList();
  }

  /** Returns a listed address outside the cluster, to which the shards may have moved. */
  Optional<String> findOutsider(Set<String> cluster) {
    return listedOutside(cluster).stream()
        .filter(each -> answers.get(each) != Answer.CLOSED)
        .findFirst();
  }
}
