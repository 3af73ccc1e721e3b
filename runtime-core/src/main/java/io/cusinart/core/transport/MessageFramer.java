package io.cusinart.core.transport;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.ProtobufWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes the messages of a queue into frames: small ones together, large ones in parts. Not
 * thread-safe.
 *
 * @param <S> the type of the messages
 */
final class MessageFramer<S> {

  /** Size in bytes above which a message is sent separately, in one or more frames of its own. */
  static final int LARGE = FrameEncoder.TARGET_BODY / 2;

  /**
   * Maximum size that the fields around the user's bytes add to the estimated size of a message.
   */
  static final int FIELDS = FrameEncoder.TARGET_BODY;

  private static final Logger LOG = LoggerFactory.getLogger(MessageFramer.class);

  /** Learns which messages were dropped before any of their bytes was sent. */
  interface UnsentListener {

    /** Called when a message is dropped because the stream has ended. */
    void onDiscarded(long correlation);

    /** Called when a message can never be sent, because its encoding failed or is too large. */
    void onUnsendable(long correlation, RuntimeFailure.Invalid why);
  }

  /** An encoded large message. {@code queuedSize} bytes are counted for it until it is sent. */
  private record EncodedMessage(ByteBuf bytes, long queuedSize) {}

  private final TransportStream stream;
  private final CommunicationChannel.Format<S, ?> format;
  private final FrameEncoder frames;
  private final SendQueue<S> queue;
  private final UnsentListener listener;
  private final Queue<QueuedMessage<S>> largeOrOrdered = new ArrayDeque<>();
  private final Queue<EncodedMessage> encoded = new ArrayDeque<>();
  private @Nullable EncodedMessage outgoing;

  /** Creates a framer that takes its messages from this queue. */
  MessageFramer(
      TransportStream stream,
      CommunicationChannel.Format<S, ?> format,
      FrameEncoder frames,
      SendQueue<S> queue,
      UnsentListener listener) {
    this.stream = stream;
    this.format = format;
    this.frames = frames;
    this.queue = queue;
    this.listener = listener;
  }

  /** Returns whether a large message, or one that must not overtake it, waits here. */
  boolean hasLarge() {
    return outgoing != null || !largeOrOrdered.isEmpty() || !encoded.isEmpty();
  }

  /** Encodes the waiting small messages into one frame; returns null if there are none. */
  @Nullable ByteBuf nextBatch() {
    QueuedMessage<S> message = nextSmall();
    if (message == null) {
      return null;
    }
    ByteBufAllocator allocator = stream.allocator();
    ByteBuf frame = FrameEncoder.begin(allocator, FrameKind.MESSAGES, 1_024);
    fill(frame, message);
    if (FrameEncoder.bodyBytes(frame) == 0) {
      frame.release();
      return null;
    }
    return frames.end(allocator, frame);
  }

  private void fill(ByteBuf frame, QueuedMessage<S> first) {
    QueuedMessage<S> message = first;
    try {
      do {
        append(message, frame);
      } while (FrameEncoder.bodyBytes(frame) < FrameEncoder.TARGET_BODY
          && (message = nextSmall()) != null);
    } catch (RuntimeException | Error broken) {
      frame.release();
      throw broken;
    }
  }

  /**
   * Returns the next small message. Sets aside large ones, and those that must not overtake them.
   */
  private @Nullable QueuedMessage<S> nextSmall() {
    QueuedMessage<S> message;
    while ((message = queue.poll()) != null) {
      boolean behind = message.weight() > LARGE || (hasLarge() && keepsOrder(message));
      if (!behind) {
        return message;
      }
      largeOrOrdered.add(message);
    }
    return null;
  }

  private boolean keepsOrder(QueuedMessage<S> message) {
    return message instanceof QueuedMessage.Content<S> content
        && format.writer().keepsOrder(content.message());
  }

  private void append(QueuedMessage<S> message, ByteBuf frame) {
    int start = frame.writerIndex();
    frame.writeInt(0);
    int from = frame.writerIndex();
    boolean written = write(message, frame);
    int length = frame.writerIndex() - from;
    if (written && FrameEncoder.bodyBytes(frame) <= FrameEncoder.MAX_BODY) {
      frame.setInt(start, length);
    } else {
      frame.writerIndex(start);
      if (written) {
        // The message is larger than estimated and does not fit into a frame, so it is sent in
        // parts.
        ByteBuf copy = Unpooled.copiedBuffer(frame.slice(from, length));
        encoded.add(new EncodedMessage(copy, message.queuedSize()));
        return;
      }
    }
    queue.release(message.queuedSize());
  }

  /**
   * Encodes a message. Returns false if that fails or the peer would not accept the message: it is
   * lost then, and the others are sent.
   */
  private boolean write(QueuedMessage<S> message, ByteBuf target) {
    int start = target.writerIndex();
    String why;
    try {
      ProtobufWriter.varint(target, message.correlation());
      switch (message) {
        case QueuedMessage.Content<S> content -> format.writer().write(content.message(), target);
        case QueuedMessage.ReplyFailure<S> failure -> failure.write(target);
      }
      int length = target.writerIndex() - start;
      if (length <= format.mostSent() + FIELDS) {
        return true;
      }
      why =
          String.format(
              Locale.ROOT,
              "it has %d bytes where %d were estimated and %d are allowed",
              length,
              message.weight(),
              format.mostSent());
      LOG.error("A message to {} is lost: {}", stream.peer(), why);
    } catch (RuntimeException broken) { // thrown by the writer's code
      why = String.valueOf(broken);
      LOG.error("A message to {} could not be encoded and is lost", stream.peer(), broken);
    }
    listener.onUnsendable(
        message.correlation(),
        new RuntimeFailure.Invalid(
            "a message to %s could not be encoded: %s".formatted(stream.peer(), why)));
    return false;
  }

  /** Encodes the next part of a large message; returns null if there is none. */
  @Nullable ByteBuf nextPart() {
    boolean first = outgoing == null;
    if (first) {
      outgoing = encodeNext();
    }
    EncodedMessage whole = outgoing;
    if (whole == null) {
      return null;
    }
    ByteBuf rest = whole.bytes();
    int part = Math.min(FrameEncoder.TARGET_BODY, rest.readableBytes());
    FrameKind kind = first ? FrameKind.LARGE : FrameKind.MORE;
    ByteBuf frame = FrameEncoder.begin(stream.allocator(), kind, Integer.BYTES + part);
    if (first) {
      frame.writeInt(rest.readableBytes());
    }
    frame.writeBytes(rest, part);
    if (!rest.isReadable()) {
      outgoing = null;
      release(whole);
    }
    return frames.end(stream.allocator(), frame);
  }

  private @Nullable EncodedMessage encodeNext() {
    EncodedMessage ready = encoded.poll();
    QueuedMessage<S> message;
    while (ready == null && (message = largeOrOrdered.poll()) != null) {
      ready = encode(message);
    }
    return ready;
  }

  private @Nullable EncodedMessage encode(QueuedMessage<S> message) {
    // The message is encoded on the heap, because the configured limit refers to the heap, and
    // direct memory is used only for bytes that are being sent. A composite buffer avoids copying
    // large arrays.
    var whole = new EncodedMessage(new SplicingBuffer(), message.queuedSize());
    if (write(message, whole.bytes())) {
      return whole;
    }
    release(whole);
    return null;
  }

  private void release(EncodedMessage whole) {
    whole.bytes().release();
    queue.release(whole.queuedSize());
  }

  /** Drops all messages, because the stream has ended. */
  void discard() {
    QueuedMessage<S> message;
    while ((message = queue.poll()) != null || (message = largeOrOrdered.poll()) != null) {
      queue.release(message.queuedSize());
      listener.onDiscarded(message.correlation());
    }
    EncodedMessage whole = outgoing;
    outgoing = null;
    while (whole != null || (whole = encoded.poll()) != null) {
      release(whole);
      whole = null;
    }
  }
}
