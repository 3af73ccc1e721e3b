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
 * @param length in a request the most bytes to read
 * @param relayable in a request whether the owner may name a relay instead of sending bytes. The
 *     reader then also serves as one
 * @param relay the incarnation of a worker, or 0: in a reply the one to read from, and in a request
 *     the one that has failed
 */
record SharedMessage(
    long id,
    boolean release,
    int position,
    Payload bytes,
    int length,
    boolean relayable,
    long relay) {
  static final int MAX_CHUNK_BYTES = 512 * 1_024;

  static final PeerProtocol<SharedMessage, SharedMessage> PROTOCOL =
      PeerProtocol.of("cusinart-shared", new Codec(), new Codec());

  SharedMessage(long id, boolean release, int position, Payload bytes) {
    this(id, release, position, bytes, 0, false, RelayTree.NONE);
  }

  /** Creates a request for bytes. */
  static SharedMessage read(long id, int position, int length) {
    return new SharedMessage(id, false, position, Payload.EMPTY, length, false, RelayTree.NONE);
  }

  /** Returns this request as one to which the owner may reply with a relay. */
  SharedMessage orRelayOtherThan(long failed) {
    return new SharedMessage(id, false, position, Payload.EMPTY, length, true, failed);
  }

  /** Returns the reply that sends the reader to a relay. */
  SharedMessage redirectTo(long worker) {
    return new SharedMessage(id, false, 0, Payload.EMPTY, 0, false, worker);
  }

  /** Returns the reply with the requested bytes, given the beginning and the size of the value. */
  SharedMessage chunkOf(Payload available, int size) {
    int start = Math.min(position, available.size());
    int most = Math.clamp(length, 0, MAX_CHUNK_BYTES);
    int count = Math.min(most, available.size() - start);
    return new SharedMessage(
        id, false, size, new Payload(available.array(), available.offset() + start, count));
  }

  private static final class Codec implements MessageCodec<SharedMessage> {
    private static final int ID = 1;
    private static final int RELEASE = 2;
    private static final int POSITION = 3;
    private static final int CONTENT = 4;
    private static final int LENGTH = 5;
    private static final int RELAYABLE = 6;
    private static final int RELAY = 7;
    private static final int HEADER_BYTES = 40;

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
          .bytes(CONTENT, bytes.array(), bytes.offset(), bytes.size())
          .number(LENGTH, message.length())
          .flag(RELAYABLE, message.relayable())
          .fixed(RELAY, message.relay());
    }

    @Override
    public SharedMessage read(ProtobufReader source) {
      long id = 0;
      boolean release = false;
      int position = 0;
      Payload bytes = Payload.EMPTY;
      int length = 0;
      boolean relayable = false;
      long relay = RelayTree.NONE;
      for (int field = source.next(); field != 0; field = source.next()) {
        switch (field) {
          case ID -> id = source.fixed();
          case RELEASE -> release = source.flag();
          case POSITION -> position = source.smallNumber();
          case CONTENT -> bytes = source.bytes(Payload::new);
          case LENGTH -> length = source.smallNumber();
          case RELAYABLE -> relayable = source.flag();
          case RELAY -> relay = source.fixed();
          default -> source.skip();
        }
      }
      return new SharedMessage(id, release, position, bytes, length, relayable, relay);
    }
  }
}
