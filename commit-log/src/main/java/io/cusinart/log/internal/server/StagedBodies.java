package io.cusinart.log.internal.server;

import com.google.protobuf.ByteString;
import io.cusinart.log.internal.machine.LogFailure.Code;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The bodies that operators send in parts, because a command to a node's port cannot hold the
 * largest record. The oldest ones make room for new ones. Thread-safe.
 */
final class StagedBodies {

  private static final int MAX_BYTES = 8 << 20;
  private static final int MAX_BODIES = 8;

  private final SequencedMap<String, ByteString> bodies = new LinkedHashMap<>();

  /** Adds the next part of a body. */
  synchronized void add(String id, ByteString part) {
    bodies.merge(id, part, ByteString::concat);
    while (bodies.size() > MAX_BODIES
        || bodies.values().stream().mapToLong(ByteString::size).sum() > MAX_BYTES) {
      bodies.pollFirstEntry();
    }
  }

  /** Removes and returns a body, which must be complete. */
  synchronized byte[] take(String id, long length) {
    ByteString body = bodies.remove(id);
    if (body == null || body.size() != length) {
      throw Code.UNAVAILABLE.failure(
          "the node no longer has all parts of a request of %d bytes; send it again", length);
    }
    return body.toByteArray();
  }
}
