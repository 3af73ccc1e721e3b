package io.cusinart.core.support.mailbox;

import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A serial executor for the messages and timers of one component. Thread-safe, except that only the
 * component may use its timers.
 *
 * <p>If the component throws an exception, the message is dropped, the timers are cancelled, and a
 * new component is created immediately. An error of the JVM or of linking stops the mailbox, and is
 * passed to the dispatcher. The queue has no limit of its own, because no message may be lost: the
 * senders are limited by the tasks in flight and by the size of the cluster.
 *
 * @param <M> the type of the messages
 */
public final class Mailbox<M> {

  private static final Logger LOG = LoggerFactory.getLogger(Mailbox.class);

  /** The number of messages after which the thread is released for other work. */
  private static final int MAX_BATCH = 32;

  /** A component. Its methods are called by one thread at a time. */
  public interface Receiver<M> {

    /** Handles a message. */
    void onMessage(M message);

    /** Releases the resources of this component, which receives no further messages. */
    void onStop(boolean restarting);
  }

  private final String name;
  private final Dispatcher dispatcher;
  private final Function<Mailbox<M>, Receiver<M>> factory;

  /** Messages, and timers that have expired. */
  private final Queue<Object> queue = new ConcurrentLinkedQueue<>();

  /** True while a thread processes the queue or is about to, and before the start. */
  private final AtomicBoolean scheduled = new AtomicBoolean(true);

  private final Runnable processing = this::process;
  private volatile boolean stopped;

  // Guarded by this.
  private final Map<Object, Timer> timers = new HashMap<>();
  private @Nullable Receiver<M> receiver;

  private static final class Timer {
    final Object key;
    final Object message;
    final @Nullable Duration interval;
    Registration registration = () -> {};

    Timer(Object key, Object message, @Nullable Duration interval) {
      this.key = key;
      this.message = message;
      this.interval = interval;
    }
  }

  private Mailbox(String name, Dispatcher dispatcher, Function<Mailbox<M>, Receiver<M>> factory) {
    this.name = name;
    this.dispatcher = dispatcher;
    this.factory = factory;
  }

  /** Creates a mailbox and, on the calling thread, its component. */
  public static <M> Mailbox<M> start(
      String name, Dispatcher dispatcher, Function<Mailbox<M>, Receiver<M>> factory) {
    var mailbox = new Mailbox<>(name, dispatcher, factory);
    mailbox.createReceiver();
    mailbox.release();
    return mailbox;
  }

  private synchronized void createReceiver() {
    receiver = factory.apply(this);
  }

  /** Adds a message. Never blocks. The message is dropped if the mailbox has stopped. */
  public void tell(M message) {
    if (enqueue(message)) {
      dispatcher.execute(processing);
    }
  }

  /**
   * Adds a message, and handles it on the calling thread if the mailbox is idle. This saves a
   * change of threads for callers that already run on the dispatcher.
   */
  public void deliver(M message) {
    addAndProcess(message);
  }

  private void addAndProcess(Object item) {
    if (enqueue(item)) {
      process();
    }
  }

  /** Returns whether the caller has to start the processing. */
  private boolean enqueue(Object item) {
    return !stopped && queue.add(item) && !scheduled.get() && scheduled.compareAndSet(false, true);
  }

  private void process() {
    processQueued();
    release();
  }

  private void release() {
    scheduled.set(false);
    if (!stopped && !queue.isEmpty() && scheduled.compareAndSet(false, true)) {
      dispatcher.execute(processing);
    }
  }

  private synchronized void processQueued() {
    for (int i = 0; i < MAX_BATCH && !stopped; i++) {
      Object item = queue.poll();
      if (item == null) {
        return;
      }
      try {
        handle(item);
      } catch (VirtualMachineError | LinkageError fatal) {
        throw fatal;
      } catch (Exception | Error failure) { // the top frame of the component, which runs user code
        LOG.error("[{}] failed and is restarted", name, failure);
        stopReceiver(true);
        createReceiver();
      }
    }
  }

  @SuppressWarnings("unchecked") // All other items of the queue, and those of timers, are messages.
  private void handle(Object item) {
    Object message = item;
    if (item instanceof Timer timer) {
      if (!timers.remove(timer.key, timer)) {
        return;
      }
      if (timer.interval != null) {
        addTimer(timer, timer.interval);
      }
      message = timer.message;
    }
    if (receiver != null) {
      receiver.onMessage((M) message);
    }
  }

  /** Sends a message after a delay. Replaces the timer with the same key. */
  public void startSingleTimer(Object key, M message, Duration delay) {
    addTimer(new Timer(key, message, null), delay);
  }

  /** Sends a message repeatedly. Replaces the timer for an equal message. */
  public void startPeriodicTimer(M message, Duration interval) {
    addTimer(new Timer(message, message, interval), interval);
  }

  private void addTimer(Timer timer, Duration delay) {
    cancelTimer(timer.key);
    timers.put(timer.key, timer);
    timer.registration = dispatcher.schedule(delay, () -> addAndProcess(timer));
  }

  /** Cancels a timer. Its message is not handled even if the timer has already expired. */
  public void cancelTimer(Object key) {
    Timer timer = timers.remove(key);
    if (timer != null) {
      timer.registration.close();
    }
  }

  /**
   * Stops the component, and drops the remaining messages. Waits for the message that is being
   * handled. Further calls have no effect.
   */
  public void stop() {
    stopped = true;
    stopReceiver(false);
    queue.clear();
  }

  private synchronized void stopReceiver(boolean restarting) {
    timers.values().forEach(timer -> timer.registration.close());
    timers.clear();
    Receiver<M> last = receiver;
    receiver = null;
    if (last != null) {
      last.onStop(restarting);
    }
  }
}
