package io.cusinart.kvs.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/**
 * The answer to a Java client or a command that takes the Redis port for a node's port. Without it,
 * each side would wait for the other. The bytes are those of {@code
 * docs/internals/protocols/channel.md}.
 */
final class NodeClientRefusal {

  /** The letters {@code CUS} and the version 1. */
  private static final int PREFACE = 0x43555301;

  private static final int GOODBYE = 5;
  private static final String REASON =
      "this port is for Redis clients; use the node's own port, which `cusinart status` shows";

  private NodeClientRefusal() {}

  /** Tests if the first bytes of a connection are those of the protocol between nodes. */
  static boolean appliesTo(ByteBuf first) {
    return first.readableBytes() >= Integer.BYTES && first.getInt(first.readerIndex()) == PREFACE;
  }

  /** Returns the frame that ends the connection with the reason. */
  static ByteBuf newFrame() {
    byte[] reason = REASON.getBytes(StandardCharsets.UTF_8);
    return Unpooled.buffer().writeInt(1 + reason.length).writeByte(GOODBYE).writeBytes(reason);
  }
}
