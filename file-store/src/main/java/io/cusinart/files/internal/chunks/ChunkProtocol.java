package io.cusinart.files.internal.chunks;

import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The protocol {@code files-chunks}, in which nodes write and read each other's chunks. */
final class ChunkProtocol {

  static final Duration TIMEOUT = Duration.ofSeconds(10);

  static final PeerProtocol<Call, Answer> PROTOCOL =
      new PeerProtocol<>(
          "files-chunks",
          new CallCodec(),
          new AnswerCodec(),
          new PeerProtocol.Limits(TIMEOUT, 1_024, 1 << 20, 16L << 20));

  static final byte[] NO_BYTES = {};

  private static final int OVERHEAD_BYTES = 64;

  /** An operation of {@link ChunkStore}. Its number is its position, from 0. */
  enum Verb {
    WRITE,
    SEAL,
    READ,
    VERIFY
  }

  /** The result of an operation. Its number is its position, from 0. */
  enum Status {
    OK,
    FULL,
    NO_INTACT_COPY,
    FAILED
  }

  /** A request; {@code length} is that of the block, or of the bytes to read or verify. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and too large to copy.
  record Call(Verb verb, ChunkId id, int offset, int length, byte[] block) {

    boolean writes() {
      return verb == Verb.WRITE || verb == Verb.SEAL;
    }

    boolean isValid() {
      return length > 0
          && (long) offset + length <= ChunkLocation.MAX_BYTES
          && (verb == Verb.VERIFY || length <= ChunkStore.BLOCK_BYTES)
          && (!writes() || (offset % ChunkStore.FRAME_BYTES == 0 && length == block.length));
    }
  }

  /** A reply, with the bytes that were read or the reason of a failure. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and too large to copy.
  record Answer(Status status, byte[] block, String reason) {

    static Answer ok(byte[] block) {
      return new Answer(Status.OK, block, "");
    }

    static Answer failed(Status status, Throwable cause) {
      return new Answer(status, NO_BYTES, String.valueOf(cause.getMessage()));
    }
  }

  private ChunkProtocol() {}

  private static final class CallCodec implements MessageCodec<Call> {

    private static final List<Verb> VERBS = List.of(Verb.values());

    @Override
    public int sizeOf(Call call) {
      return OVERHEAD_BYTES + call.block().length;
    }

    @Override
    public void write(Call call, ProtobufWriter target) {
      target
          .number(1, VERBS.indexOf(call.verb()))
          .fixed(2, call.id().directory())
          .number(3, call.id().serial())
          .fixed(4, call.id().nonce())
          .number(5, call.offset())
          .number(6, call.length())
          .bytes(7, call.block());
    }

    @Override
    public @Nullable Call read(ProtobufReader source) {
      int verb = 0;
      long directory = 0;
      long serial = 0;
      long nonce = 0;
      int offset = 0;
      int length = 0;
      byte[] block = NO_BYTES;
      for (int field; (field = source.next()) != 0; ) {
        switch (field) {
          case 1 -> verb = source.smallNumber();
          case 2 -> directory = source.fixed();
          case 3 -> serial = source.number();
          case 4 -> nonce = source.fixed();
          case 5 -> offset = source.smallNumber();
          case 6 -> length = source.smallNumber();
          case 7 -> block = source.bytes();
          default -> source.skip();
        }
      }
      var id = new ChunkId(directory, serial, nonce);
      return verb < VERBS.size() ? new Call(VERBS.get(verb), id, offset, length, block) : null;
    }

    @Override
    public boolean keepsOrder(Call call) {
      return false;
    }
  }

  private static final class AnswerCodec implements MessageCodec<Answer> {

    private static final List<Status> STATUSES = List.of(Status.values());

    @Override
    public int sizeOf(Answer answer) {
      return OVERHEAD_BYTES + answer.block().length + answer.reason().length();
    }

    @Override
    public void write(Answer answer, ProtobufWriter target) {
      target
          .number(1, STATUSES.indexOf(answer.status()))
          .text(2, answer.reason())
          .bytes(3, answer.block());
    }

    @Override
    public Answer read(ProtobufReader source) {
      int status = 0;
      String reason = "";
      byte[] block = NO_BYTES;
      for (int field; (field = source.next()) != 0; ) {
        switch (field) {
          case 1 -> status = source.smallNumber();
          case 2 -> reason = source.text();
          case 3 -> block = source.bytes();
          default -> source.skip();
        }
      }
      return new Answer(
          status < STATUSES.size() ? STATUSES.get(status) : Status.FAILED, block, reason);
    }

    @Override
    public boolean keepsOrder(Answer answer) {
      return false;
    }
  }
}
