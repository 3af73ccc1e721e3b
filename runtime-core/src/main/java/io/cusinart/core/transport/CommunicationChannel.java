package io.cusinart.core.transport;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.settings.ChannelSettings;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bidirectional channel of messages over one stream. Thread-safe; never blocks, except {@link
 * #awaitSent}.
 *
 * <p>Senders queue their messages, and the event loop writes all waiting ones as one frame ("smart
 * batching"). A message is sent immediately if the connection is idle, and together with others if
 * it is busy, unless it may {@linkplain MessageWriter#lingerNanos linger}. If the {@link
 * ChannelListener#quiet listener} reports that no other messages are expected, the sender writes
 * the message itself, which saves waking a thread. A message that is too large for a frame is sent
 * in parts, and small messages overtake it. If a peer does not read, only its own queue becomes
 * full; {@link #send} then returns false.
 *
 * @param <S> the type of sent messages
 * @param <R> the type of received messages
 */
public final class CommunicationChannel<S, R> implements StreamListener {

  private static final Logger LOG = LoggerFactory.getLogger(CommunicationChannel.class);

  /** The correlation of a message that is neither a request nor a reply. */
  private static final long NO_CORRELATION = 0;

  /**
   * The encoding and size limits of a channel. Immutable.
   *
   * @param mostSent the maximum estimated size of a sent message. It must not exceed the peer's
   *     {@code mostReceived}, or the peer closes the channel
   * @param mostReceived the maximum estimated size of a received message; its encoded size may be
   *     64 KiB larger
   */
  public record Format<S, R>(
      MessageWriter<S> writer, MessageReader<R> reader, long mostSent, long mostReceived) {

    private static final long MOST = Integer.MAX_VALUE - 2L * MessageFramer.FIELDS;

    /** Throws {@link IllegalArgumentException} if a limit exceeds the maximum size of an array. */
    public Format {
      check("mostSent", mostSent);
      check("mostReceived", mostReceived);
    }

    private static void check(String what, long most) {
      if (most < 1 || most > MOST) {
        throw new IllegalArgumentException(
            "%s must be 1 to %d but is %d".formatted(what, MOST, most));
      }
    }
  }

  private final TransportStream stream;
  private final Format<S, R> format;
  private final ChannelListener<S, R> listener;
  private final Outbox<S> outbox;
  private final PendingRequests<R> pendingRequests;
  private volatile boolean closed;

  // The following fields are used only on the event loop.
  private final MessageDeframer deframer;
  private List<R> uncorrelated = new ArrayList<>();
  private boolean unknownLogged;

  /** Creates a channel that listens to this stream. */
  public CommunicationChannel(
      TransportStream stream,
      Format<S, R> format,
      ChannelSettings settings,
      ChannelListener<S, R> listener) {
    this.stream = stream;
    this.format = format;
    this.listener = listener;
    this.pendingRequests = new PendingRequests<>(stream);
    this.deframer =
        new MessageDeframer(format.mostReceived() + MessageFramer.FIELDS, new Received());
    var wanted = CompressionStrategy.valueOf(settings.compression().toUpperCase(Locale.ROOT));
    var queue =
        new SendQueue<>(
            stream.peer(), format.writer(), format.mostSent(), settings.maxQueuedBytes());
    var frames = new FrameEncoder(stream.compression(wanted), settings.compressAbove());
    var framer = new MessageFramer<>(stream, format, frames, queue, new Unsent());
    this.outbox = new Outbox<>(stream, queue, framer, listener::quiet);
  }

  /**
   * Sends a message. Returns false if the channel is closed or too many bytes wait for the peer; an
   * empty queue accepts a message of any allowed size. A message can still be lost with the
   * connection.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid if the message exceeds the format's {@code
   *     mostSent}; the channel stays open
   */
  public boolean send(S message) {
    return outbox.offer(message, NO_CORRELATION, format.writer().lingerNanos(message));
  }

  /**
   * Sends a request and returns its reply. The stage fails with:
   *
   * <ul>
   *   <li>{@link NegotiationFailure} if the request was not sent, because the channel is closed or
   *       too many bytes wait
   *   <li>{@link io.cusinart.api.RuntimeFailure.Invalid} if it can never be sent, because it is too
   *       large or its encoding fails
   *   <li>{@link ReplyLostException} if it may have been sent and carried out, but no reply can
   *       arrive: the channel has closed, or the peer could not send the reply
   *   <li>{@link java.util.concurrent.TimeoutException} after {@code timeout}; the request may have
   *       been carried out, or still be
   * </ul>
   */
  public CompletionStage<R> request(S message, Duration timeout) {
    CompletableFuture<R> reply = new CompletableFuture<>();
    long deadline = System.nanoTime() + timeout.toNanos();
    long correlation = pendingRequests.add(reply, timeout, deadline);
    try {
      if (!outbox.offer(message, correlation, 0)) {
        pendingRequests.fail(correlation, notSent());
      }
    } catch (RuntimeException unsendable) { // too large, or thrown by the writer's code
      pendingRequests.fail(correlation, unsendable);
    }
    // If the channel was closed concurrently, either onClosed() has already failed this request, or
    // `closed` is set here.
    if (closed) {
      pendingRequests.failAll();
    }
    if (!reply.isDone()) {
      pendingRequests.scheduleTimeoutCheck(deadline);
    }
    return reply.minimalCompletionStage();
  }

  /**
   * Sends the reply to a request. If that is impossible, tells the peer at once, which then does
   * not wait for its timeout. If the peer does not even read such failures, closes the connection,
   * so that all its open requests end as lost.
   */
  private void reply(S reply, long request) {
    try {
      if (!outbox.offer(reply, PendingRequests.replyTo(request), 0) && !closed) {
        failReply(request, "more than cusinart.transport.max-queued-bytes wait for the requester");
      }
    } catch (RuntimeException unsendable) { // too large, or thrown by the writer's code
      failReply(request, String.valueOf(unsendable.getMessage()));
    }
  }

  private void failReply(long request, String why) {
    if (!outbox.offer(new QueuedMessage.ReplyFailure<>(why, request)) && !closed) {
      outbox.failStream(
          new ProtocolFailure("%s sends requests without reading the replies".formatted(peer())));
    }
  }

  /** Ends the requests that were not sent, and those of the peer whose replies cannot be. */
  private final class Unsent implements MessageFramer.UnsentListener {

    @Override
    public void onDiscarded(long correlation) {
      if (PendingRequests.isRequest(correlation)) {
        pendingRequests.fail(correlation, notSent());
      }
    }

    @Override
    public void onUnsendable(long correlation, RuntimeFailure.Invalid why) {
      if (PendingRequests.isRequest(correlation)) {
        pendingRequests.fail(correlation, why);
      } else if (correlation != NO_CORRELATION && !PendingRequests.isFailure(correlation)) {
        failReply(PendingRequests.requestOf(correlation), String.valueOf(why.getMessage()));
      }
    }
  }

  /** Returns the maximum estimated size of a message to send. */
  public long mostSent() {
    return format.mostSent();
  }

  /**
   * Returns whether a message of this size would be accepted now, provided that it does not exceed
   * {@link #mostSent}.
   */
  public boolean takes(int bytes) {
    return outbox.accepts(bytes);
  }

  private NegotiationFailure notSent() {
    return closed
        ? new NegotiationFailure(
            NegotiationFailure.Kind.CLOSED, "the channel to %s is closed".formatted(peer()))
        : new NegotiationFailure(
            NegotiationFailure.Kind.UNREACHABLE,
            "more than cusinart.transport.max-queued-bytes wait to be sent to %s"
                .formatted(peer()));
  }

  /**
   * Waits until all messages sent before this call have been written to the socket, or the timeout
   * has passed. Returns early if the peer does not read. Blocks; must not be called on an event
   * loop.
   */
  public void awaitSent(Duration timeout) {
    var left = new CountDownLatch(1);
    outbox.afterWriting(left::countDown);
    try {
      var _ = left.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Has the messages written that {@linkplain MessageWriter#lingerNanos linger}. */
  public void flush() {
    outbox.scheduleWrite();
  }

  /** Returns the estimated size of the waiting messages in bytes. */
  long queuedBytes() {
    return outbox.queuedBytes();
  }

  @Override
  public void onWritable() {
    outbox.scheduleWrite();
  }

  @Override
  public void onFrame(FrameKind kind, ByteBuf body) {
    deframer.onFrame(kind, body);
  }

  /** Handles the received messages: requests and replies each, others together. */
  private final class Received implements MessageDeframer.Receiver {

    @Override
    public void onMessage(ProtobufReader source) {
      long correlation = source.varint();
      if (PendingRequests.isFailure(correlation)) {
        onReplyFailure(correlation, source);
        return;
      }
      R message = format.reader().read(source);
      if (message == null) {
        onUnknown(correlation);
      } else if (correlation == NO_CORRELATION) {
        uncorrelated.add(message);
      } else {
        onFrameEnd();
        onCorrelated(message, correlation);
      }
    }

    private void onCorrelated(R message, long correlation) {
      if (PendingRequests.isRequest(correlation)) {
        listener.onRequest(message, reply -> reply(reply, correlation));
      } else {
        pendingRequests.complete(correlation, message);
      }
    }

    private void onReplyFailure(long correlation, ProtobufReader source) {
      pendingRequests.fail(
          PendingRequests.requestOf(correlation),
          new ReplyLostException(
              "%s could not send its reply: %s"
                  .formatted(peer(), QueuedMessage.ReplyFailure.read(source))));
    }

    /**
     * Handles a message of a kind that only newer versions know. An unknown request gets no reply,
     * so the senders of new kinds of requests must be prepared for that.
     */
    private void onUnknown(long correlation) {
      if (correlation != NO_CORRELATION && !PendingRequests.isRequest(correlation)) {
        pendingRequests.fail(
            PendingRequests.requestOf(correlation),
            new ProtocolFailure(
                "%s sent a reply that this version does not know".formatted(peer())));
      }
      if (!unknownLogged) {
        unknownLogged = true;
        LOG.warn(
            "{} sends messages of a kind that this version does not know; they are ignored",
            peer());
      }
    }

    @Override
    public void onFrameEnd() {
      if (!uncorrelated.isEmpty()) {
        List<R> messages = uncorrelated;
        uncorrelated = new ArrayList<>();
        listener.onMessages(messages);
      }
    }
  }

  /** Runs a task on the channel's event loop after a delay, unless the event loop ends first. */
  public void schedule(Duration delay, Runnable task) {
    var _ = stream.schedule(delay, task);
  }

  /** Tests if the channel has closed. */
  public boolean isClosed() {
    return closed;
  }

  /** Closes the channel and drops the queued messages. Idempotent. */
  public void close() {
    stream.close();
  }

  /** Returns the peer's address. */
  public String peer() {
    return stream.peer();
  }

  @Override
  public void onClosed(CloseReason reason) {
    closed = true;
    outbox.close();
    deframer.close();
    pendingRequests.failAll();
    listener.onClosed(reason);
  }
}
