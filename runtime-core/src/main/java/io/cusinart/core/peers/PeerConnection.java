package io.cusinart.core.peers;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.peers.WaitingCalls.WaitingCall;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol.Limits;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.support.mailbox.EarlyMessages;
import io.cusinart.core.support.retries.Backoff;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.ReplyLostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The calls and messages of one protocol to one peer. The connection is opened at first use, and
 * opened again after each loss until this object is closed. Thread-safe; never blocks.
 */
final class PeerConnection {

  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /** The value of {@link #pending} from which on no call is taken. */
  private static final int RETIRED = Integer.MIN_VALUE;

  /** Opens channels to the peer. */
  interface Opener {

    /** Opens a channel. The stage fails with the reason if that is impossible. */
    CompletionStage<CommunicationChannel<Object, Object>> open(
        ChannelListener<Object, Object> listener);
  }

  private enum Phase {
    /** Not used yet, or about to be opened. */
    IDLE,
    OPENING,
    OPEN,
    /** Waits before it is opened again. */
    PAUSED,
    CLOSED
  }

  private final PeerId peer;
  private final Limits limits;
  private final Scheduler scheduler;
  private final Opener opener;
  private final Runnable onConnected;
  private final AtomicInteger pending = new AtomicInteger();
  private final WaitingCalls waiting;

  /** The open channel; null as soon as a message to it was lost. */
  private volatile @Nullable CommunicationChannel<Object, Object> channel;

  private volatile Phase phase = Phase.IDLE;
  private volatile boolean used = true;

  // The following fields, and changes of those above, are guarded by this object's monitor.
  private final EarlyMessages<Object> early;
  private Duration pause = BACKOFF.first();
  private long openedNanos;
  private Registration retry = () -> {};
  private @Nullable Listener current;

  /**
   * Creates a connection, which is not opened yet.
   *
   * @param onConnected called each time when the connection has been opened
   */
  PeerConnection(
      PeerId peer, Limits limits, Scheduler scheduler, Opener opener, Runnable onConnected) {
    this.peer = peer;
    this.limits = limits;
    this.scheduler = scheduler;
    this.opener = opener;
    this.onConnected = onConnected;
    this.waiting = new WaitingCalls(limits.maxQueuedBytes());
    this.early = new EarlyMessages<>(limits.maxQueuedBytes());
  }

  /**
   * Sends a request and returns its reply. Fails with a {@link RuntimeFailure} that tells whether
   * the request may have been carried out.
   *
   * @param bytes approximate size of the request
   * @return null if the connection was retired, so that the call needs a new one
   */
  @Nullable CompletableFuture<Object> call(Object request, int bytes, Duration timeout) {
    if (!used) {
      used = true;
    }
    int calls = pending.incrementAndGet();
    if (calls < 0) {
      return null;
    }
    if (calls > limits.maxPendingCalls()) {
      pending.decrementAndGet();
      return CompletableFuture.failedFuture(
          notCalled("%d calls to it are pending, the limit".formatted(limits.maxPendingCalls())));
    }
    CommunicationChannel<Object, Object> open = channel;
    CompletionStage<Object> reply =
        open == null ? callWhenOpen(request, bytes, timeout) : open.request(request, timeout);
    var outcome = new CompletableFuture<Object>();
    var _ = reply.whenComplete((value, failed) -> complete(outcome, value, failed));
    return outcome;
  }

  /**
   * Takes no further calls if none is pending, and none was made since the last invocation. Returns
   * whether that is so.
   */
  boolean retireIfUnused() {
    boolean wasUsed = used;
    used = false;
    return !wasUsed && pending.compareAndSet(0, RETIRED);
  }

  private void complete(
      CompletableFuture<Object> outcome, @Nullable Object value, @Nullable Throwable failed) {
    pending.decrementAndGet();
    if (failed != null) {
      outcome.completeExceptionally(toFailure(NegotiationFailure.causeOf(failed)));
    } else if (value instanceof CallFailure refused) {
      outcome.completeExceptionally(refused.toException());
    } else {
      outcome.complete(value);
    }
  }

  private RuntimeFailure toFailure(Throwable cause) {
    return switch (cause) {
      case RuntimeFailure known -> known;
      case NegotiationFailure unsent -> notOpened(unsent);
      case ReplyLostException _, TimeoutException _, ProtocolFailure _ ->
          new RuntimeFailure.Indeterminate(
              "node %s may have carried out the call, but its reply did not arrive: %s"
                  .formatted(peer, cause.getMessage()));
      default ->
          new RuntimeFailure.Indeterminate("the call to node %s failed: %s".formatted(peer, cause));
    };
  }

  private RuntimeFailure notCalled(String why) {
    return new RuntimeFailure.Unavailable(
        "node %s was not called: %s".formatted(peer, why), RETRY_AFTER);
  }

  /**
   * Keeps the peer's answer that it lacks the protocol, by which clients find a missing service.
   */
  private RuntimeFailure notOpened(Throwable cause) {
    RuntimeFailure failure = notCalled(String.valueOf(cause.getMessage()));
    if (cause instanceof NegotiationFailure refused && refused.isProtocolMissing()) {
      failure.initCause(refused);
    }
    return failure;
  }

  private CompletionStage<Object> callWhenOpen(Object request, int bytes, Duration timeout) {
    var call = new WaitingCall(request, bytes, scheduler.nanoTime() + timeout.toNanos());
    if (!waiting.offer(call)) {
      return CompletableFuture.failedStage(
          notCalled(
              "more than %d bytes wait for a connection to it".formatted(limits.maxQueuedBytes())));
    }
    Registration timer = scheduler.after(timeout, () -> giveUp(call, timeout));
    var _ = call.reply.whenComplete((_, _) -> timer.close());
    // The connection may have been opened or closed while the call was added.
    switch (phase) {
      case OPEN -> sendWaiting();
      case CLOSED -> failWaiting("it is no longer a member, or this node is not");
      case IDLE, OPENING, PAUSED -> open();
    }
    return call.reply;
  }

  /** Fails a call that still waits for the connection, and therefore was certainly not sent. */
  private void giveUp(WaitingCall call, Duration timeout) {
    if (waiting.remove(call)) {
      call.reply.completeExceptionally(
          notCalled("there was no connection to it within %d ms".formatted(timeout.toMillis())));
    }
  }

  private void failWaiting(String why) {
    waiting.takeAll().forEach(each -> each.reply.completeExceptionally(notCalled(why)));
  }

  private void sendWaiting() {
    CommunicationChannel<Object, Object> open = channel;
    if (open != null) {
      waiting.takeAll().forEach(each -> sendLate(each, open));
    }
  }

  private void sendLate(WaitingCall call, CommunicationChannel<Object, Object> open) {
    long left = Math.max(1, call.deadlineNanos - scheduler.nanoTime());
    var _ =
        open.request(call.request, Duration.ofNanos(left))
            .whenComplete((reply, failed) -> {
              if (failed == null) {
                call.reply.complete(reply);
              } else {
                call.reply.completeExceptionally(NegotiationFailure.causeOf(failed));
              }
            });
  }

  /**
   * Sends a message, or keeps it for the first connection. Drops it if the connection was lost, and
   * closes the connection if it is full. In both cases the connection is opened again, and {@code
   * onConnected} tells of the gap.
   *
   * @param bytes approximate size of the message
   */
  void send(Object message, int bytes) {
    CommunicationChannel<Object, Object> open = channel;
    if (open == null) {
      open = keepUnlessOpen(message, bytes);
    }
    if (open == null) {
      open();
    } else if (!open.send(message)) {
      forget(open);
      open.close();
    }
  }

  /** Returns the channel if it has opened meanwhile. */
  private synchronized @Nullable CommunicationChannel<Object, Object> keepUnlessOpen(
      Object message, int bytes) {
    if (channel == null) {
      early.offer(message, bytes, scheduler.nanoTime());
    }
    return channel;
  }

  /** Makes sure that no later message arrives without the one that was refused. */
  private synchronized void forget(CommunicationChannel<Object, Object> full) {
    if (full.equals(channel)) {
      channel = null;
    }
  }

  /** Opens the connection, unless it is open, being opened, or paused after a failure. */
  private void open() {
    synchronized (this) {
      if (phase != Phase.IDLE) {
        return;
      }
      phase = Phase.OPENING;
    }
    var listener = new Listener();
    var _ =
        opener
            .open(listener)
            .whenComplete((next, failed) -> {
              if (next != null && start(next, listener)) {
                onConnected.run();
                sendWaiting();
              } else {
                retryLater(next, failed);
              }
            });
  }

  private synchronized boolean start(CommunicationChannel<Object, Object> next, Listener listener) {
    if (phase != Phase.OPENING || listener.closed) {
      return false;
    }
    for (Object message : early.takeAll()) {
      if (!next.send(message)) {
        break; // onConnected tells of the gap.
      }
    }
    if (listener.closed) {
      return false;
    }
    phase = Phase.OPEN;
    channel = next;
    current = listener;
    openedNanos = scheduler.nanoTime();
    return true;
  }

  private void retryLater(
      @Nullable CommunicationChannel<Object, Object> unused, @Nullable Throwable failed) {
    if (unused != null) {
      unused.close();
    }
    synchronized (this) {
      if (phase == Phase.OPENING) {
        startPause();
      }
    }
    if (failed == null) {
      failWaiting("its connection closed at once");
    } else {
      Throwable cause = NegotiationFailure.causeOf(failed);
      waiting.takeAll().forEach(each -> each.reply.completeExceptionally(notOpened(cause)));
    }
  }

  /** Schedules the next attempt, with exponential back-off. Called with the monitor held. */
  private void startPause() {
    early.expire(scheduler.nanoTime());
    phase = Phase.PAUSED;
    retry = scheduler.after(pause, this::retryNow);
    pause = BACKOFF.next(pause);
  }

  /** Opens the connection without waiting for the end of a pause. */
  void retryNow() {
    synchronized (this) {
      if (phase != Phase.PAUSED) {
        return;
      }
      retry.close();
      phase = Phase.IDLE;
    }
    open();
  }

  /** Closes the connection for good. Calls that were sent end as indeterminate. */
  void close() {
    CommunicationChannel<Object, Object> open;
    synchronized (this) {
      phase = Phase.CLOSED;
      retry.close();
      open = channel;
      channel = null;
    }
    if (open != null) {
      open.close();
    }
    failWaiting("it is no longer a member, or this node is not");
  }

  private synchronized void onClosed(Listener listener) {
    listener.closed = true;
    if (phase == Phase.OPEN && listener.equals(current)) {
      channel = null;
      // A connection that lasted shows that the peer works, so the back-off starts again.
      if (scheduler.nanoTime() - openedNanos > BACKOFF.max().toNanos()) {
        pause = BACKOFF.first();
      }
      startPause();
    }
  }

  private final class Listener implements ChannelListener<Object, Object> {

    /** Guarded by the monitor of the connection. */
    private boolean closed;

    @Override
    public void onMessages(List<Object> messages) {
      throw new ProtocolFailure("a message where only replies are allowed");
    }

    @Override
    public boolean quiet() {
      return true;
    }

    @Override
    public void onClosed(CloseReason reason) {
      PeerConnection.this.onClosed(this);
    }
  }
}
