package io.cusinart.core.protocol;

import io.cusinart.core.protocol.context.ContextHeaders;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.transport.MessageReader;
import io.cusinart.core.transport.MessageWriter;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes requests on a channel. Stateless.
 *
 * <p>The user's objects in them are already encoded, once for all nodes and attempts.
 */
public enum RequestCodec implements MessageWriter<Request>, MessageReader<Request> {
  INSTANCE;

  private static final int RUN_TASK = 1;
  private static final int CANCEL = 2;
  private static final int STATUS_QUERY = 3;
  private static final int RECALL = 4;
  private static final int BACKLOG = 5;
  private static final int LOCATE = 6;

  private static final int KEY_BYTES = 40;
  private static final int MAX_CHAR_BYTES = 3;

  /** An index of a batch element takes at most three bytes. */
  private static final int INDEX_BYTES = 3;

  @Override
  public int weigh(Request request) {
    return switch (request) {
      case Request.RunTask task ->
          task.computation().size() + task.input().size() + indexBytes(task) + originBytes(task);
      case Request.Cancel _, Request.Recall _, Request.Backlog _, Request.Locate _ -> KEY_BYTES;
      case Request.StatusQuery(var keys) -> KEY_BYTES * keys.size();
    };
  }

  private static int originBytes(Request.RunTask task) {
    Origin origin = task.originOrNone();
    Payload locations = origin.inputs();
    int headerBytes = origin.headers().isEmpty() ? 0 : headerBytes(origin.headers());
    return headerBytes + (locations == null ? 0 : locations.size());
  }

  /** Estimates the header of a job, which most batches have, without encoding it. */
  private static int headerBytes(Map<String, String> headers) {
    Map<String, String> others = JobInput.removeFrom(headers);
    return MAX_CHAR_BYTES * JobInput.textIn(headers).length()
        + (others.isEmpty() ? 0 : ContextHeaders.sizeOf(others));
  }

  private static int indexBytes(Request.RunTask task) {
    return task.elements() == null ? 0 : INDEX_BYTES * task.elements().indexes().size();
  }

  /**
   * A cancel or query must not overtake the task that it concerns, or the executor would not find
   * the task.
   */
  @Override
  public boolean keepsOrder(Request request) {
    return !(request instanceof Request.RunTask || request instanceof Request.Backlog);
  }

  @Override
  public void write(Request request, ByteBuf target) {
    switch (request) {
      case Request.RunTask task -> writeRunTask(task, target);
      case Request.Cancel(AttemptKey key) -> TaskCodec.startMessage(target, CANCEL, key);
      case Request.Recall(AttemptKey key) -> TaskCodec.startMessage(target, RECALL, key);
      case Request.Locate(AttemptKey key, boolean timedOut) ->
          TaskCodec.writeFlag(TaskCodec.startMessage(target, LOCATE, key), timedOut);
      case Request.Backlog(AttemptKey key, long nanos) ->
          TaskCodec.writeNanos(TaskCodec.startMessage(target, BACKLOG, key), nanos, 0);
      case Request.StatusQuery(var keys) ->
          TaskCodec.writeKeys(TaskCodec.startMessage(target, STATUS_QUERY), keys);
    }
  }

  private static void writeRunTask(Request.RunTask task, ByteBuf target) {
    var out = TaskCodec.startMessage(target, RUN_TASK, task.key());
    TaskCodec.writeNanos(out, task.remainingNanos(), task.predictedNanos());
    TaskCodec.writeFlag(out, task.blocking());
    TaskCodec.writePriority(out, task.priority());
    TaskCodec.writeElements(out, task.elements());
    TaskCodec.writeBytes(out, task.computation(), task.input());
    TaskCodec.writeDepth(out, task.depth());
    TaskCodec.writeOrigin(out, task.originOrNone());
    TaskCodec.writeMemory(out, task.memoryBytes());
  }

  @Override
  public @Nullable Request read(ProtobufReader source) {
    TaskCodec in = TaskCodec.read(source);
    return switch (in.kind) {
      case RUN_TASK ->
          new Request.RunTask(
              in.key(),
              in.firstNanos,
              in.secondNanos,
              in.flag,
              in.priority(),
              in.firstBytes,
              in.secondBytes,
              in.elements(),
              in.depth,
              in.origin(),
              in.memoryBytes);
      case CANCEL -> new Request.Cancel(in.key());
      case STATUS_QUERY -> new Request.StatusQuery(in.keys);
      case RECALL -> new Request.Recall(in.key());
      case LOCATE -> new Request.Locate(in.key(), in.flag);
      case BACKLOG -> new Request.Backlog(in.key(), in.firstNanos);
      case 0 -> throw new ProtocolFailure("the request has no kind (field 1)");
      // The kind of message is unknown, because it was sent by a newer version.
      default -> null;
    };
  }
}
