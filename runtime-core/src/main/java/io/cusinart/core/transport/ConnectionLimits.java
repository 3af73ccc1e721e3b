package io.cusinart.core.transport;

import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The limits on the connections that peers open, which grow with the cluster. Thread-safe.
 *
 * <p>Only members raise them, so connections alone cannot. A cluster of up to 64 members keeps the
 * smallest limits.
 */
final class ConnectionLimits {

  /** One for tasks, two for checks, one for a lease, four for requests and eight for services. */
  private static final int CONNECTIONS_PER_MEMBER = 16;

  /** The other descriptors are for outbound and relayed connections, clients and files. */
  private static final int DESCRIPTORS_PER_CONNECTION = 4;

  /** Number of nodes that can connect to a small cluster's node at once; others try again. */
  static final int MIN_PENDING_HANDSHAKES = 128;

  /** All members connect to a node when it joins. A handshake costs about 20 KiB. */
  private static final int HANDSHAKES_PER_MEMBER = 2;

  /** The sources of the numbers from which the limits are derived. */
  record Growth(IntSupplier members, BooleanSupplier isDefault, LongSupplier descriptors) {}

  private final IntSupplier configured;
  private volatile Growth growth = new Growth(() -> 0, () -> false, () -> 0);

  ConnectionLimits(IntSupplier configured) {
    this.configured = configured;
  }

  /** Lets the limits follow the members from now on. */
  void follow(Growth next) {
    growth = next;
  }

  /** Returns the number of connections that the node accepts, and also the number it relays. */
  int maxAccepted() {
    Growth now = growth;
    int least = configured.getAsInt();
    int needed = CONNECTIONS_PER_MEMBER * now.members().getAsInt();
    if (needed <= least || !now.isDefault().getAsBoolean()) {
      return least;
    }
    long descriptors = now.descriptors().getAsLong();
    return descriptors > 0
        ? Math.clamp(descriptors / DESCRIPTORS_PER_CONNECTION, least, needed)
        : needed;
  }

  /** Returns the number of accepted connections whose TLS handshake may be incomplete. */
  int maxPendingHandshakes() {
    return Math.max(MIN_PENDING_HANDSHAKES, HANDSHAKES_PER_MEMBER * growth.members().getAsInt());
  }
}
