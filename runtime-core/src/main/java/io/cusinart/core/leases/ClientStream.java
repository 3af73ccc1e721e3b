package io.cusinart.core.leases;

import io.cusinart.core.leases.LeaseMessage.Goodbye;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A lease stream at the client, from the attempt to open it until its end. Not thread-safe. */
final class ClientStream {
  private final long attempt;
  private final String address;
  private final long startedNanos;
  private @Nullable Grantor grantor;
  private @Nullable LeaseLink link;
  private boolean closed;
  private boolean leaving;

  /**
   * Creates an attempt.
   *
   * @param grantor the worker to connect to; null for a seed, where any worker may answer
   */
  ClientStream(long attempt, String address, @Nullable Grantor grantor, long nowNanos) {
    this.attempt = attempt;
    this.address = address;
    this.grantor = grantor;
    this.startedNanos = nowNanos;
  }

  long attempt() {
    return attempt;
  }

  String address() {
    return address;
  }

  long startedNanos() {
    return startedNanos;
  }

  /** Returns the worker at the other end; empty for a seed that has not granted a lease. */
  Optional<Grantor> grantor() {
    return Optional.ofNullable(grantor);
  }

  void setGrantor(Grantor answering) {
    grantor = answering;
  }

  /** Sets the stream that was opened, and closes it if it is no longer wanted. */
  void onOpened(LeaseLink opened) {
    link = opened;
    if (leaving) {
      opened.sendLast(new Goodbye());
    } else if (closed) {
      opened.close();
    }
  }

  /** Says goodbye, now or as soon as the stream is open. */
  void sayGoodbye() {
    leaving = true;
    if (link != null) {
      link.sendLast(new Goodbye());
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Sends a message if the stream is open. */
  void send(LeaseMessage message) {
    if (link != null && !closed) {
      link.send(message);
    }
  }

  void close() {
    closed = true;
    if (link != null) {
      link.close();
    }
  }
}
