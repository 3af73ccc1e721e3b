package io.cusinart.core.membership.seeds;

import io.cusinart.core.services.MembershipView;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Finds other processes on the network, independently of the membership. Thread-safe. */
public interface AddressProbe {

  /**
   * The addresses of a seed that is a name. Immutable.
   *
   * @param seed the seed as it is configured
   * @param addresses each as {@code HOST:PORT}
   */
  record Listing(String seed, Set<String> addresses) {}

  /** The result of a request for an introduction. */
  enum Answer {
    /** A node of this cluster has replied, which is known by another address. */
    MEMBER,
    /** A node that has this cluster's name has replied from outside it. */
    RUNNING,
    /** This machine has refused the connection, so no process listens there. */
    CLOSED,
    /**
     * No introduction, even if the connection was accepted; or a refusal over the network, which a
     * firewall may have sent.
     */
    UNREACHABLE
  }

  /** Resolves the seeds, and returns the first name that has this node's address. Blocks. */
  Optional<Listing> findOwnListing();

  /** Asks {@code HOST:PORT} for an introduction. Blocks during the name lookup. */
  CompletionStage<Answer> ask(String address, MembershipView view);
}
