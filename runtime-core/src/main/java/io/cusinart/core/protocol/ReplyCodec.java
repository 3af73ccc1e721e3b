package io.cusinart.core.protocol;

import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.transport.MessageReader;
import io.cusinart.core.transport.MessageWriter;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes replies on a channel. Stateless. */
public enum ReplyCodec implements MessageWriter<Reply>, MessageReader<Reply> {
  INSTANCE;

  /** The resolution of an event loop's timers. */
  private static final long MIN_LINGER_NANOS = 1_000_000;

  private static final long MAX_LINGER_NANOS = 5_000_000;
  private static final int MAX_LINGERING_BYTES = 4_096;

  private static final int COMPLETED = 1;
  private static final int THREW = 2;
  private static final int UNUSABLE = 3;
  private static final int REFUSED = 4;
  private static final int GIVEN_UP = 5;
  private static final int MISSING = 6;
  private static final int REPORTED = 7;
  private static final int PARTIAL = 8;
  private static final int FINISHED = 9;
  private static final int FOREIGN = 10;
  private static final int RECALLED = 11;
  private static final int CAPACITY = 12;
  private static final int HEAP_WARNING = 13;
  private static final int LOCATED = 14;

  private static final int KEY_BYTES = 40;
  private static final int FLAW_BYTES = 32;
  private static final int POSITION_BYTES = 3;

  @Override
  public int weigh(Reply reply) {
    return KEY_BYTES
        + switch (reply) {
          case Reply.Completed completed -> completed.result().size();
          case Reply.Partial(_, Reply.Results results, _) -> bytes(results);
          case Reply.Finished finished -> bytes(finished.results());
          case Reply.Threw threw -> bytes(threw.flaw());
          case Reply.Unusable(_, String message) -> bytes(message);
          case Reply.Foreign foreign -> bytes(foreign.message());
          case Reply.Refused refused -> bytes(refused.detail());
          case Reply.Reported reported -> bytes(reported.note());
          case Reply.Located located -> bytes(located.frames());
          case Reply.GivenUp _, Reply.Missing _ -> 0;
          case Reply.Recalled recalled -> KEY_BYTES * recalled.missing().size();
          case Reply.Capacity _, Reply.HeapWarning _ -> 0;
          case Reply.WithWrites(Reply inner, StateToken writes) ->
              weigh(inner) - KEY_BYTES + writes.toBytes().length;
        };
  }

  private static int bytes(Reply.Results results) {
    int bytes = results.values().size() + POSITION_BYTES * results.reused().size();
    for (Reply.Flaw flaw : results.flaws()) {
      bytes += FLAW_BYTES + bytes(flaw);
    }
    return bytes;
  }

  private static int bytes(Reply.Flaw flaw) {
    int encoded = flaw.exceptions() == null ? 0 : flaw.exceptions().size();
    return bytes(flaw.type()) + bytes(flaw.message()) + bytes(flaw.stack()) + encoded;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** {@code Missing} and {@code Finished} must not overtake earlier replies to their attempt. */
  @Override
  public boolean keepsOrder(Reply reply) {
    return reply instanceof Reply.Missing || withoutWrites(reply) instanceof Reply.Finished;
  }

  private static Reply withoutWrites(Reply reply) {
    return reply instanceof Reply.WithWrites both ? both.reply() : reply;
  }

  /**
   * Lets a small result linger for half of the time that its task has waited in the queue. A worker
   * with a backlog then wakes its submitter once for several results.
   */
  @Override
  public long lingerNanos(Reply reply) {
    if (!(withoutWrites(reply) instanceof Reply.Completed done)
        || done.result().size() > MAX_LINGERING_BYTES) {
      return 0;
    }
    long nanos = Math.min(done.timing().queuedNanos() / 2, MAX_LINGER_NANOS);
    return nanos < MIN_LINGER_NANOS ? 0 : nanos;
  }

  @Override
  public void write(Reply reply, ByteBuf target) {
    switch (reply) {
      case Reply.Completed completed -> writeCompleted(completed, target);
      case Reply.Partial(AttemptKey key, Reply.Results results, Reply.Timing timing) ->
          writeResults(TaskCodec.startMessage(target, PARTIAL, key), results, timing);
      case Reply.Finished finished -> writeFinished(finished, target);
      case Reply.Threw threw -> writeThrew(threw, target);
      case Reply.WithWrites(Reply inner, StateToken writes) -> {
        write(inner, target);
        TaskCodec.writeToken(new ProtobufWriter(target), writes);
      }
      case Reply.Unusable(AttemptKey key, String message) ->
          TaskCodec.writeTexts(TaskCodec.startMessage(target, UNUSABLE, key), message, "", "");
      case Reply.Foreign(AttemptKey key, long identity, String message) ->
          TaskCodec.writeTexts(
              TaskCodec.writeIdentity(TaskCodec.startMessage(target, FOREIGN, key), identity),
              message,
              "",
              "");
      case Reply.Refused refused -> writeRefused(refused, target);
      case Reply.GivenUp(AttemptKey key, boolean started) ->
          TaskCodec.writeFlag(TaskCodec.startMessage(target, GIVEN_UP, key), started);
      case Reply.Missing(AttemptKey key) -> TaskCodec.startMessage(target, MISSING, key);
      case Reply.Recalled recalled -> writeRecalled(recalled, target);
      case Reply.Located located -> writeLocated(located, target);
      case Reply.Capacity(AttemptKey key, Reply.Pool cpu, Reply.Pool blocking) ->
          TaskCodec.writePools(TaskCodec.startMessage(target, CAPACITY, key), cpu, blocking);
      case Reply.HeapWarning(AttemptKey key, boolean suspect, boolean proven) ->
          TaskCodec.writeBlame(TaskCodec.startMessage(target, HEAP_WARNING, key), suspect, proven);
      case Reply.Reported(AttemptKey key, double fraction, String note) ->
          TaskCodec.writeTexts(
              TaskCodec.writeFraction(TaskCodec.startMessage(target, REPORTED, key), fraction),
              note,
              "",
              "");
    }
  }

  private static void writeCompleted(Reply.Completed completed, ByteBuf target) {
    var out = TaskCodec.startMessage(target, COMPLETED, completed.key());
    TaskCodec.writeTiming(out, completed.timing());
    TaskCodec.writeBytes(out, completed.result(), Payload.EMPTY);
    TaskCodec.writeLoad(TaskCodec.writeFlag(out, completed.reused()), completed.load());
  }

  private static ProtobufWriter writeResults(
      ProtobufWriter out, Reply.Results results, Reply.Timing timing) {
    return TaskCodec.writeResults(TaskCodec.writeTiming(out, timing), results);
  }

  private static void writeFinished(Reply.Finished finished, ByteBuf target) {
    var out = TaskCodec.startMessage(target, FINISHED, finished.key());
    TaskCodec.writeLoad(writeResults(out, finished.results(), finished.timing()), finished.load());
  }

  private static void writeThrew(Reply.Threw threw, ByteBuf target) {
    var out = TaskCodec.startMessage(target, THREW, threw.key());
    TaskCodec.writeTiming(out, threw.timing());
    TaskCodec.writeFlaw(out, threw.flaw());
  }

  private static void writeRecalled(Reply.Recalled recalled, ByteBuf target) {
    var out = TaskCodec.startMessage(target, RECALLED, recalled.key());
    TaskCodec.writeCount(out, recalled.kept());
    TaskCodec.writeKeys(out, recalled.missing());
    TaskCodec.writeFlag(out, recalled.lacksCopy());
  }

  private static void writeLocated(Reply.Located located, ByteBuf target) {
    var out = TaskCodec.startMessage(target, LOCATED, located.key());
    TaskCodec.writeFlag(TaskCodec.writeNanos(out, 0, located.ranNanos()), located.timedOut());
    TaskCodec.writeCount(TaskCodec.writeTexts(out, located.frames(), "", ""), located.element());
  }

  private static void writeRefused(Reply.Refused refused, ByteBuf target) {
    var out = TaskCodec.startMessage(target, REFUSED, refused.key());
    TaskCodec.writeNanos(out, refused.retryAfter().toNanos(), 0);
    TaskCodec.writeTexts(TaskCodec.writeReason(out, refused.reason()), refused.detail(), "", "");
  }

  @Override
  public @Nullable Reply read(ProtobufReader source) {
    TaskCodec in = TaskCodec.read(source);
    Reply reply = toReply(in);
    return reply == null ? null : Reply.WithWrites.of(reply, in.writes);
  }

  private static @Nullable Reply toReply(TaskCodec in) {
    return switch (in.kind) {
      case COMPLETED -> new Reply.Completed(in.key(), in.firstBytes, in.timing(), in.load, in.flag);
      case THREW ->
          new Reply.Threw(
              in.key(),
              in.firstText,
              in.secondText,
              in.thirdText,
              in.timing(),
              in.retryAfterNanos,
              in.firstBytes.size() == 0 ? null : in.firstBytes,
              in.flag);
      case UNUSABLE -> new Reply.Unusable(in.key(), in.firstText);
      case FOREIGN -> new Reply.Foreign(in.key(), in.identity, in.firstText);
      case REFUSED -> new Reply.Refused(in.key(), in.outcomeReason(), in.firstText, in.duration());
      case GIVEN_UP -> new Reply.GivenUp(in.key(), in.flag);
      case MISSING -> new Reply.Missing(in.key());
      case PARTIAL -> new Reply.Partial(in.key(), in.results(), in.timing());
      case FINISHED -> new Reply.Finished(in.key(), in.results(), in.timing(), in.load);
      case REPORTED -> new Reply.Reported(in.key(), in.fraction, in.firstText);
      case RECALLED -> new Reply.Recalled(in.key(), in.count, in.keys, in.flag);
      case CAPACITY ->
          new Reply.Capacity(in.key(), TaskCodec.pool(in.cpuPool), TaskCodec.pool(in.blockingPool));
      case HEAP_WARNING -> new Reply.HeapWarning(in.key(), in.flag, in.proven);
      case LOCATED -> new Reply.Located(in.key(), in.count, in.flag, in.secondNanos, in.firstText);
      case 0 -> throw new ProtocolFailure("the reply has no kind (field 1)");
      // The kind of message is unknown, because it was sent by a newer version.
      default -> null;
    };
  }
}
