package io.cusinart.core.peers;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/**
 * The first message of a stream between two nodes. Immutable.
 *
 * @param to incarnation of the receiving node, since a newer one may have taken its address
 * @param from the node that opens the stream
 * @param protocol name of the protocol
 */
record StreamOpening(long to, PeerId from, String protocol) {

  /** Magic of the streams of all protocols. */
  static final int MAGIC = 'P';

  private static final int TO = 1;
  private static final int FROM = 2;
  private static final int NAME = 3;
  private static final int PROTOCOL = 4;

  byte[] toBytes() {
    ByteBuf target = Unpooled.buffer();
    new ProtobufWriter(target)
        .fixed(TO, to)
        .fixed(FROM, from.incarnation())
        .text(NAME, from.id().value())
        .text(PROTOCOL, protocol);
    return ByteBufUtil.getBytes(target);
  }

  /**
   * Reads the opening of a stream with {@link #MAGIC}.
   *
   * @throws io.cusinart.core.services.ProtocolFailure if the bytes are malformed
   * @throws IllegalArgumentException if the name of the node is invalid
   */
  static StreamOpening read(ByteBuf bytes) {
    var source = new ProtobufReader(ByteBufUtil.getBytes(bytes));
    long to = 0;
    long from = 0;
    String name = "";
    String protocol = "";
    for (int field; (field = source.next()) != 0; ) {
      switch (field) {
        case TO -> to = source.fixed();
        case FROM -> from = source.fixed();
        case NAME -> name = source.text();
        case PROTOCOL -> protocol = source.text();
        default -> source.skip();
      }
    }
    return new StreamOpening(to, new PeerId(new NodeId(name), from), protocol);
  }
}
