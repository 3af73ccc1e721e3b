package io.cusinart.core.transport.resumption;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One end of an exchange of messages over successive links. Thread-safe.
 *
 * <p>No message is delivered twice. A message is lost with a link only if it exceeded the limit of
 * {@link KeptBytes}, and was therefore sent without a number, or if it was abandoned.
 *
 * @param <S> the type of sent messages
 * @param <R> the type of received messages
 */
public final class ChannelSession<S, R> {

  /**
   * The number of links in a row that may fail to deliver the oldest kept message. The message
   * itself may be the cause, as when the peer has no memory for it.
   */
  static final int MAX_RETRANSMISSIONS = 8;

  private static final Duration FLUSH_DELAY = Duration.ofMillis(50);

  /** The number of messages after which the acknowledgement is not delayed. */
  private static final int ACK_MESSAGES = 512;

  private static final int ACK_BYTES = 1 << 20;

  /** The estimated memory of a message in addition to its weight. */
  private static final int OVERHEAD_BYTES = 128;

  private final ToIntFunction<S> weight;
  private final @Nullable KeptBytes limit;
  private final UnaryOperator<S> refresh;

  // Guarded by `received`, which is locked before this.
  private final ReceivedNumbers received = new ReceivedNumbers();
  private int unacknowledgedMessages;
  private long unacknowledgedBytes;

  // Changed only under the lock of this.
  private volatile @Nullable SessionLink<S> link;
  private volatile boolean behind;

  // Guarded by this.
  private Queue<Envelope.Data<S>> kept = new ArrayDeque<>();
  private Queue<Envelope.Data<S>> unsent = new ArrayDeque<>();
  private long keptBytes;
  private long lastNumber;
  private long abandoned;
  private long delivered;
  private int retransmissions;
  private boolean ackDue;
  private boolean flushScheduled;

  private ChannelSession(
      ToIntFunction<S> weight, @Nullable KeptBytes limit, UnaryOperator<S> refresh) {
    this.weight = weight;
    this.limit = limit;
    this.refresh = refresh;
  }

  /**
   * Creates a session without a link.
   *
   * @param weight estimates a message's size in bytes
   * @param refresh updates a message that is sent late, without changing its size; must take no
   *     lock
   */
  public static <S, R> ChannelSession<S, R> resumable(
      ToIntFunction<S> weight, KeptBytes limit, UnaryOperator<S> refresh) {
    return new ChannelSession<>(weight, limit, refresh);
  }

  /** Creates a session that sends each message once, for a peer that cannot drop duplicates. */
  public static <S, R> ChannelSession<S, R> unnumbered(ToIntFunction<S> weight) {
    return new ChannelSession<>(weight, null, UnaryOperator.identity());
  }

  /** Sends the kept messages and all later ones over this link, and closes the previous one. */
  public synchronized void use(SessionLink<S> next) {
    closeLink();
    link = next;
    if (!kept.isEmpty() && ++retransmissions > MAX_RETRANSMISSIONS) {
      abandonKept();
    }
    unsent = new ArrayDeque<>(kept);
    ackDue = true;
    flush();
  }

  /** Returns whether a message of this size would be accepted now. */
  public boolean accepts(int bytes) {
    SessionLink<S> current = link;
    return current != null && !behind && current.accepts(bytes);
  }

  /**
   * Sends a message. Returns false if it will never be sent, because the link is closed or full.
   */
  public boolean send(S message) {
    int bytes = weight.applyAsInt(message);
    SessionLink<S> current;
    Envelope.Data<S> data;
    synchronized (this) {
      current = link;
      if (current == null || behind || !current.accepts(bytes)) {
        return false;
      }
      boolean keeps = resize(keptBytes + bytes + OVERHEAD_BYTES);
      data = new Envelope.Data<>(keeps ? ++lastNumber : 0, bytes, message);
      if (keeps) {
        kept.add(data);
      }
    }
    // Outside the lock, because this thread may write to the socket.
    return current.send(data) || sendLater(data);
  }

  /** Like {@link #send}, for a message that has waited for a link. */
  public boolean sendDelayed(S message) {
    return send(refresh.apply(message));
  }

  private synchronized boolean sendLater(Envelope.Data<S> data) {
    if (data.number() > abandoned) {
      unsent.add(data);
      flush();
    }
    return data.number() != 0;
  }

  private boolean resize(long bytes) {
    boolean allowed = limit != null && limit.resize(keptBytes, bytes);
    if (allowed) {
      keptBytes = bytes;
    }
    return allowed;
  }

  /**
   * Passes the new messages of a frame of any link to the receiver. Frames are handled one at a
   * time, so that no message on a new link overtakes one that an old link is still delivering.
   */
  public void receive(List<Envelope<R>> frame, Consumer<List<R>> receiver) {
    synchronized (received) {
      var messages = new ArrayList<R>(frame.size());
      for (Envelope<R> each : frame) {
        if (each instanceof Envelope.Ack<R> ack) {
          received.skipTo(ack.abandoned());
          dropAcknowledged(ack.received());
        } else if (each instanceof Envelope.Data<R> data && isNew(data) && data.message() != null) {
          messages.add(data.message());
        }
      }
      if (!messages.isEmpty()) {
        receiver.accept(messages);
      }
      acknowledge();
    }
  }

  private boolean isNew(Envelope.Data<R> data) {
    unacknowledgedMessages++;
    unacknowledgedBytes += data.bytes();
    return data.number() == 0 || received.add(data.number());
  }

  private synchronized void acknowledge() {
    if (delivered == received.contiguous()) {
      return;
    }
    delivered = received.contiguous();
    ackDue = true;
    if (unacknowledgedMessages >= ACK_MESSAGES || unacknowledgedBytes >= ACK_BYTES) {
      unacknowledgedMessages = 0;
      unacknowledgedBytes = 0;
      flush();
    } else {
      scheduleFlush();
    }
  }

  private synchronized void dropAcknowledged(long number) {
    long bytes = keptBytes;
    while (!kept.isEmpty() && kept.element().number() <= number) {
      bytes -= kept.remove().bytes() + OVERHEAD_BYTES;
      retransmissions = 0;
    }
    var _ = resize(bytes);
  }

  /** Sends the acknowledgement and the unsent messages, as far as the link accepts them. */
  private void flush() {
    SessionLink<S> current = link;
    if (current == null) {
      return;
    }
    ackDue =
        ackDue
            && (delivered > 0 || abandoned > 0)
            && !current.send(new Envelope.Ack<>(delivered, abandoned));
    while (!unsent.isEmpty() && current.send(refreshed(unsent.element()))) {
      unsent.remove();
    }
    behind = !unsent.isEmpty();
    if (ackDue || behind) {
      scheduleFlush();
    }
  }

  private Envelope<S> refreshed(Envelope.Data<S> data) {
    return new Envelope.Data<>(
        data.number(), data.bytes(), refresh.apply(requireNonNull(data.message())));
  }

  private void scheduleFlush() {
    SessionLink<S> current = link;
    if (!flushScheduled && current != null && !current.isClosed()) {
      flushScheduled = true;
      current.schedule(FLUSH_DELAY, this::onFlushDue);
    }
  }

  private synchronized void onFlushDue() {
    flushScheduled = false;
    flush();
  }

  /** Tests if the session has an open link. */
  public boolean isConnected() {
    SessionLink<S> current = link;
    return current != null && !current.isClosed();
  }

  /** Tests if a message of some kind has been sent and not yet acknowledged. */
  public synchronized boolean keeps(Predicate<S> kind) {
    return kept.stream().anyMatch(each -> kind.test(requireNonNull(each.message())));
  }

  /** Tests if no message is kept. */
  public synchronized boolean isAcknowledged() {
    return kept.isEmpty();
  }

  /**
   * Closes the link and drops the kept messages. Duplicates on a later link are still recognized.
   */
  public synchronized void release() {
    closeLink();
    link = null;
    abandonKept();
  }

  private void closeLink() {
    SessionLink<S> current = link;
    if (current != null) {
      current.close();
    }
  }

  private void abandonKept() {
    abandoned = lastNumber;
    retransmissions = 0;
    // New queues, because the old ones would keep their capacity.
    kept = new ArrayDeque<>(0);
    unsent = new ArrayDeque<>(0);
    var _ = resize(0);
  }
}
