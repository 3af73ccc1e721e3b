package io.cusinart.core.shared;

import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;

/**
 * A request or reply of the protocol for shared values. Immutable.
 *
 * @param id the value
 * @param release whether the value was closed, by its owner or by the program whose task has shared
 *     it; otherwise a request reads from it
 * @param position in a request the first byte to read, in a reply the size of the whole value
 * @param bytes the bytes that were read
 */
record SharedMessage(long id, boolean release, int position, Payload bytes) {
  static final PeerProtocol<SharedMessage, SharedMessage> PROTOCOL =
      PeerProtocol.of("cusinart-shared", new Codec(), new Codec());

  private static final class Codec implements MessageCodec<SharedMessage> {
    private static final int ID = 1;
    private static final int RELEASE = 2;
    private static final int POSITION = 3;
    private static final int CONTENT = 4;
    private static final int HEADER_BYTES = 24;

    @Override
    public int sizeOf(SharedMessage message) {
      return HEADER_BYTES + message.bytes().size();
    }

    @Override
    public void write(SharedMessage message, ProtobufWriter target) {
      Payload bytes = message.bytes();
      target
          .fixed(ID, message.id())
          .flag(RELEASE, message.release())
          .number(POSITION, message.position())
          .bytes(CONTENT, bytes.array(), bytes.offset(), bytes.size());
    }

    @Override
    public SharedMessage read(ProtobufReader source) {
      long id = 0;
      boolean release = false;
      int position = 0;
      Payload bytes = Payload.EMPTY;
      for (int field = source.next(); field != 0; field = source.next()) {
        switch (field) {
          case ID -> id = source.fixed();
          case RELEASE -> release = source.flag();
          case POSITION -> position = source.smallNumber();
          case CONTENT -> bytes = source.bytes(Payload::new);
          default -> source.skip();
        }
      }
      return new SharedMessage(id, release, position, bytes);
    }
  }
}
