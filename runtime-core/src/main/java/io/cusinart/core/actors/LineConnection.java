package io.cusinart.core.actors;

import org.jspecify.annotations.Nullable;

/**
 * A client that exchanges lines of UTF-8 text with an actor; see {@link PeerActor#listen}.
 * Thread-safe, except that only one thread may read.
 */
public interface LineConnection {

  /**
   * Returns the next line without its LF or CRLF, or null if the input has ended or the connection
   * is closed. A line that is not UTF-8 or exceeds 64 KiB is skipped, and the client is told so.
   * Blocks, also while the client is far behind with reading.
   */
  @Nullable String readLine();

  /**
   * Queues a line for the client, unless the connection is closed. Never blocks: a client for which
   * about four million characters are waiting is disconnected.
   */
  void send(String line);

  /**
   * Ends the input, and disconnects the client after the queued lines, or after 30 s. Further input
   * is discarded. Never blocks.
   */
  void close();
}
