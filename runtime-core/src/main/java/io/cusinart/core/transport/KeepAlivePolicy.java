package io.cusinart.core.transport;

import io.cusinart.core.settings.PoolSettings;
import java.time.Duration;
import java.util.Locale;

/**
 * Decides when a connection pings a silent peer, when it closes the connection because the peer
 * does not answer, and when an unused connection is closed. All times are values of {@link
 * System#nanoTime}. Not thread-safe.
 */
final class KeepAlivePolicy {

  /** The action that a connection should take. */
  sealed interface Action {

    /** Do nothing. */
    record Wait() implements Action {}

    /** Send a ping. */
    record Ping() implements Action {}

    /** Say goodbye, since the connection has been unused for too long. */
    record CloseIdle() implements Action {}

    /** Close the connection, since the peer is silent. */
    record GiveUp(CloseReason why) implements Action {}
  }

  private static final Action WAIT = new Action.Wait();
  private static final long ORIGIN_NANOS = System.nanoTime();

  private final PoolSettings times;
  private long lastReadNanos;
  private long lastPingNanos;
  private long lastStreamChangeNanos;
  private long dueNanos;
  private long maxSilentNanos;

  /** Creates the policy of a connection that was opened at {@code nowNanos}. */
  KeepAlivePolicy(PoolSettings times, long nowNanos) {
    this.times = times;
    this.lastReadNanos = nowNanos;
    this.lastPingNanos = nowNanos;
    this.lastStreamChangeNanos = nowNanos;
    this.dueNanos = nowNanos;
    this.maxSilentNanos = times.silence().toNanos();
  }

  /** Returns settings by which an unused connection is closed instead of being pinged. */
  static PoolSettings closingSoon(PoolSettings times) {
    return times.idleClose().compareTo(times.keepAlive()) > 0
        ? times.withIdleClose(times.keepAlive())
        : times;
  }

  /**
   * Returns the delay of the next call of {@link #check}: short enough that a silent peer is pinged
   * before the connection is closed. All connections of a process are due at the same times, so
   * their checks wake an event loop only once.
   */
  long nanosToNextCheck(long nowNanos) {
    long period =
        Math.max(1, Math.min(times.keepAlive().toNanos(), times.idleClose().toNanos()) / 2);
    dueNanos = nowNanos + period - Math.floorMod(nowNanos - ORIGIN_NANOS, period);
    return dueNanos - nowNanos;
  }

  /**
   * Does not count the time by which a check is late as the peer's silence. This node was paused
   * then, and may not have read the socket since.
   */
  void discountOwnPause(long nowNanos) {
    long late = nowNanos - dueNanos;
    if (late > times.keepAlive().toNanos()) {
      lastReadNanos += Math.min(late, nowNanos - lastReadNanos);
      lastStreamChangeNanos += Math.min(late, nowNanos - lastStreamChangeNanos);
    }
  }

  /** Tolerates a pause of the peer of this length, in addition to the time between two pings. */
  void allowSilence(Duration pause) {
    maxSilentNanos = Math.max(times.silence().toNanos(), pause.plus(times.keepAlive()).toNanos());
  }

  /** Records that the peer has sent something. */
  void onRead(long nowNanos) {
    lastReadNanos = nowNanos;
  }

  /** Records that this node has ended the stream, or that both sides have. */
  void streamChanged(long nowNanos) {
    lastStreamChangeNanos = nowNanos;
  }

  /**
   * Returns the action to take now.
   *
   * @param ending whether this node has ended a stream and the peer has not confirmed it yet
   * @param unused whether this is an outbound connection without a stream
   */
  Action check(long nowNanos, boolean ending, boolean unused) {
    long silent = nowNanos - lastReadNanos;
    long since = nowNanos - lastStreamChangeNanos;
    if (silent > maxSilentNanos) {
      return giveUp("nothing heard", silent);
    }
    if (ending && since > maxSilentNanos) {
      return giveUp("the end of a stream not answered", since);
    }
    if (unused && since > times.idleClose().toNanos()) {
      return new Action.CloseIdle();
    }
    long keepAlive = times.keepAlive().toNanos();
    if (silent >= keepAlive && nowNanos - lastPingNanos >= keepAlive) {
      lastPingNanos = nowNanos;
      return new Action.Ping();
    }
    return WAIT;
  }

  private static Action giveUp(String what, long nanos) {
    return new Action.GiveUp(
        new CloseReason(
            CloseReason.Kind.SILENT,
            String.format(Locale.ROOT, "%s for %d ms", what, nanos / 1_000_000)));
  }
}
