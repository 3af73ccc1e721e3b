package io.cusinart.core.joining;

import io.cusinart.core.operator.OperatorRequest.Invite;
import io.cusinart.core.settings.HostPort;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * The nodes that have announced themselves to a node while it searches for a cluster. Thread-safe.
 *
 * <p>Caches give replicas results of different age for the name that they share. Of two replicas,
 * the one with the newer result knows the other. It announces itself, so that both ask each other
 * before either forms a cluster.
 */
final class AnnouncedNodes {

  private static final int MAX_NODES = 64;

  private final SequencedSet<HostPort> addresses = new LinkedHashSet<>();

  /**
   * Returns the announcement of the node at this address. It is an invitation to a cluster without
   * workers, which no member of any version accepts.
   */
  static Invite announcementOf(HostPort sender) {
    return new Invite(sender.toString(), 0, 0);
  }

  /** Records a sender, and forgets the earliest one if there are too many. */
  synchronized void add(HostPort sender) {
    addresses.addLast(sender);
    if (addresses.size() > MAX_NODES) {
      addresses.removeFirst();
    }
  }

  synchronized List<HostPort> addresses() {
    return List.copyOf(addresses);
  }

  synchronized void clear() {
    addresses.clear();
  }
}
