package io.cusinart.core.membership;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which nodes may share a cluster: those whose protocol numbers differ by at most one. A
 * node's number is that of its release. Pure.
 *
 * <p>Of two nodes that conflict, the one that has joined later gives way. A starting node finds
 * that out itself. One that is too old may not know this rule, so the workers also remove it.
 */
public final class ProtocolPolicy {

  /** The protocol number of this release. */
  public static final int CURRENT = 16;

  /** Stands for this and all earlier releases, which announce no number. */
  static final int UNNUMBERED = 14;

  /** A node with its protocol number. Immutable. */
  public record Peer(NodeInfo node, int protocol) {

    /** Returns the peer with these roles; empty for a foreign member, which no rule concerns. */
    public static Optional<Peer> of(NodeInfo node, Set<String> roles) {
      return MemberRoles.protocol(roles).map(protocol -> new Peer(node, protocol));
    }

    /** Returns the thin client that has requested a lease with these roles. */
    public static Peer ofThinClient(NodeInfo node, Set<String> roles) {
      return new Peer(node, MemberRoles.protocol(roles).orElse(UNNUMBERED));
    }

    private boolean conflictsWith(Peer other) {
      return conflict(protocol, other.protocol);
    }

    private String release() {
      return "release " + protocol + (protocol == UNNUMBERED ? " or earlier" : "");
    }
  }

  private ProtocolPolicy() {}

  private static boolean conflict(int one, int other) {
    return Math.abs(one - other) > 1;
  }

  /**
   * Returns why a starting node cannot stay, with the step to take.
   *
   * <p>Until it is up, it objects only to newer members, which are about to remove it. An older one
   * may have crashed, and is then removed before any node can be up.
   *
   * @param earlier the members that have joined before it, in the order of their arrival
   */
  public static Optional<String> findObjection(Peer self, List<Peer> earlier) {
    return established(earlier).stream()
        .filter(self::conflictsWith)
        .filter(each -> self.node().state() == NodeState.UP || each.protocol() > self.protocol())
        .findFirst()
        .map(other -> describeConflict(self, other));
  }

  /** Returns the members that are up, except those that must give way to a worker themselves. */
  private static List<Peer> established(List<Peer> members) {
    var kept = new ArrayList<Peer>();
    for (Peer member : members) {
      if (member.node().state() == NodeState.UP
          && kept.stream().noneMatch(each -> each.node().worker() && each.conflictsWith(member))) {
        kept.add(member);
      }
    }
    return kept;
  }

  /**
   * Returns why a worker that has found no objection to its cluster removes a member. One that is
   * too new leaves by itself, and one that is leaving may finish.
   */
  static Optional<String> findReasonToRemove(Peer self, Peer member) {
    return self.node().worker()
            && member.protocol() < self.protocol()
            && member.node().state() != NodeState.DRAINING
        ? findReasonToRefuse(self, member)
        : Optional.empty();
  }

  /**
   * Returns a member as this node lists it. One that conflicts stays joining, and so gets no tasks
   * or messages, although the leader may have moved it up before it has left or was removed.
   */
  static NodeInfo asListed(NodeInfo node, Set<String> roles) {
    boolean conflicts =
        Peer.of(node, roles).filter(each -> conflict(each.protocol(), CURRENT)).isPresent();
    return conflicts && node.state() == NodeState.UP ? node.withState(NodeState.JOINING) : node;
  }

  /** Returns why a worker does not serve a node, with the step to take. */
  public static Optional<String> findReasonToRefuse(Peer self, Peer other) {
    return self.conflictsWith(other)
        ? Optional.of(describeConflict(other, self))
        : Optional.empty();
  }

  private static String describeConflict(Peer joiner, Peer member) {
    String step =
        joiner.protocol() < member.protocol()
            ? "start %s with %s".formatted(joiner.node().id(), member.release())
            : "upgrade the cluster to release %s first, or stop all its nodes and start them with %s"
                .formatted(joiner.protocol() - 1, joiner.release());
    return "node %s runs %s, and cannot join node %s at %s, which runs %s; %s"
        .formatted(
            joiner.node().id(),
            joiner.release(),
            member.node().id(),
            member.node().address(),
            member.release(),
            step);
  }
}
