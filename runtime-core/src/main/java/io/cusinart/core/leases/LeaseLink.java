package io.cusinart.core.leases;

/** One end of a lease stream. Never blocks. */
interface LeaseLink {

  /** Sends a message. Returns false if the stream is closed or its queue is full. */
  boolean send(LeaseMessage message);

  /** Sends a message after which the peer closes the stream; otherwise it is closed soon. */
  void sendLast(LeaseMessage message);

  /** Closes the stream and drops the messages that are queued. Idempotent. */
  void close();
}
