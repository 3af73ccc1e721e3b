package io.cusinart.core.membership;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The members of a cluster that are not down, and the failure detectors' reports about them, as one
 * member knows them from gossip. Immutable.
 *
 * @param members ordered by address
 */
record ReachabilityGraph(List<Vertex> members, Set<Report> reports) {

  /** A member's part in a majority. */
  enum Vote {
    WORKER,
    /** A worker that may already be up on the other side of a partition. */
    JOINING,
    /** A worker that may already have left on the other side of a partition. */
    LEAVING,
    /** A client, or a worker that has left and is about to be removed. */
    NONE
  }

  /**
   * A member.
   *
   * @param upNumber the order in which members were admitted; highest while joining
   */
  record Vertex(long incarnation, Vote vote, int upNumber) {
    boolean isWorker() {
      return vote != Vote.NONE;
    }
  }

  /** The observer's heartbeats to the subject are not answered. */
  record Report(Vertex observer, Vertex subject) {}

  /** Returns the subgraph of the matching members. */
  ReachabilityGraph retain(Predicate<Vertex> kept) {
    return new ReachabilityGraph(
        members.stream().filter(kept).toList(),
        reports.stream()
            .filter(each -> kept.test(each.observer()) && kept.test(each.subject()))
            .collect(Collectors.toUnmodifiableSet()));
  }

  Set<Vertex> select(Predicate<Vertex> wanted) {
    return members.stream().filter(wanted).collect(Collectors.toUnmodifiableSet());
  }

  boolean hasReport(Vertex observer, Vertex subject) {
    return reports.contains(new Report(observer, subject));
  }

  boolean hasBadLink(Vertex one, Vertex other) {
    return hasReport(one, other) || hasReport(other, one);
  }

  /** Returns whether both ends of every bad link have reported it, so that both were alive. */
  boolean isSymmetric() {
    return reports.stream()
        .allMatch(
            each -> hasReport(/* observer= */ each.subject(), /* subject= */ each.observer()));
  }

  /**
   * Returns whether the side has more workers than the rest, or as many and the lowest address.
   * This must hold whether or not the rest has completed pending joins and departures.
   */
  boolean isMajority(Predicate<Vertex> side) {
    Predicate<Vertex> admitted = each -> each.isWorker() && each.vote() != Vote.JOINING;
    return outnumbers(side, admitted, admitted)
        && outnumbers(side, each -> each.vote() == Vote.WORKER, Vertex::isWorker);
  }

  private boolean outnumbers(
      Predicate<Vertex> side, Predicate<Vertex> votesHere, Predicate<Vertex> votesThere) {
    int here = select(side.and(votesHere)).size();
    int there = select(side.negate().and(votesThere)).size();
    return here > there
        || (here == there && members.stream().filter(votesHere).limit(1).anyMatch(side));
  }

  /**
   * Returns members whose removal leaves no bad link: a greedy vertex cover. The member with the
   * most bad links goes first. On a tie the youngest does, so that a node that rejoins during the
   * fault does not displace the other end of its link.
   */
  Set<Vertex> coverBadLinks() {
    var cover = new HashSet<Vertex>();
    ReachabilityGraph rest = this;
    while (!rest.reports.isEmpty()) {
      cover.add(rest.worstMember());
      rest = rest.retain(each -> !cover.contains(each));
    }
    return Set.copyOf(cover);
  }

  private Vertex worstMember() {
    var badLinks = new HashMap<Vertex, Set<Vertex>>();
    for (Report each : reports) {
      badLinks.computeIfAbsent(each.observer(), _ -> new HashSet<>()).add(each.subject());
      badLinks.computeIfAbsent(each.subject(), _ -> new HashSet<>()).add(each.observer());
    }
    return Collections.max(
        badLinks.keySet(),
        Comparator.comparingInt((Vertex each) -> badLinks.getOrDefault(each, Set.of()).size())
            .thenComparingInt(Vertex::upNumber)
            .thenComparingLong(Vertex::incarnation));
  }
}
