package io.cusinart.core.internal.seeds;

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

  /** The result of an attempt to connect. */
  enum Answer {
    ACCEPTED,
    /** This machine has refused the connection, so no process listens there. */
    CLOSED,
    /** No answer, or a refusal over the network, which a firewall may have sent. */
    UNREACHABLE
  }

  /** Resolves the seeds, and returns the first name that has this node's address. Blocks. */
  Optional<Listing> findOwnListing();

  /** Tries once to connect to {@code HOST:PORT}. Blocks during the name lookup. */
  CompletionStage<Answer> connectTo(String address);
}
