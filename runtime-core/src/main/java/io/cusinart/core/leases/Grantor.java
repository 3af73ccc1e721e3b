package io.cusinart.core.leases;

import io.cusinart.api.NodeState;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A worker as a client knows it: its entry in the latest view, and the stream to it. Times are
 * those of a {@link RunningClock}. Not thread-safe.
 */
final class Grantor {
  /** The number of attempts that follow each other at every tick: enough for a reset's grace. */
  private static final int QUICK_ATTEMPTS = 20;

  private static final Duration SLOW_RETRY = Duration.ofSeconds(2);

  private final RunningClock clock;
  private ViewEntry entry;
  private @Nullable ClientStream stream;
  private boolean granted;
  private boolean listsClient;
  private boolean draining;
  private boolean inView;
  private boolean wasInView;
  private boolean warned;
  private boolean unreachable;
  private int failures;
  private long failedNanos;
  private long heardNanos;
  private int suspectedWorkers;

  Grantor(ViewEntry entry, RunningClock clock) {
    this.clock = clock;
    this.entry = entry;
    this.heardNanos = clock.now();
  }

  ViewEntry entry() {
    return entry;
  }

  long incarnation() {
    return entry.incarnation();
  }

  /** Sets the entry from a view, which may be older than the previous one. */
  void update(ViewEntry next) {
    entry = next;
    inView = true;
    wasInView = true;
    draining |= next.node().state() == NodeState.DRAINING;
  }

  boolean wasInView() {
    return wasInView;
  }

  void markAbsent() {
    inView = false;
  }

  /** Returns whether the latest view lacks this worker, and it has not been heard for this long. */
  boolean isAbsentFor(Duration time) {
    return !inView && clock.hasPassed(time, heardNanos);
  }

  /**
   * Returns the state in which the client lists this worker. It is not up before it lists the
   * client, because it would not cancel the tasks of an unknown submitter.
   */
  NodeState state() {
    if (draining) {
      return NodeState.DRAINING;
    }
    if (listsClient) {
      return NodeState.UP;
    }
    return unreachable || entry.suspected() ? NodeState.SUSPECTED : NodeState.JOINING;
  }

  /** Returns whether the client itself has a reason to suspect this worker. */
  boolean isSilent() {
    return listsClient ? clock.hasPassed(LeaseTimes.SUSPECT_AFTER, heardNanos) : unreachable;
  }

  boolean isSilentFor(Duration time) {
    return clock.hasPassed(time, heardNanos);
  }

  /** Returns whether the reply to a renewal is overdue. */
  boolean isLate() {
    return clock.hasPassed(LeaseTimes.LATE_AFTER, heardNanos);
  }

  /** Returns whether a lease stream is open and answers. */
  boolean isHeard() {
    return granted && !isSilent();
  }

  /** Returns whether this worker has ever granted the lease. */
  boolean listsClient() {
    return listsClient;
  }

  /** Returns whether the start of the client should wait for an answer of this worker. */
  boolean isAwaited() {
    return !listsClient && failures == 0 && isCandidate() && !entry.suspected();
  }

  private boolean isCandidate() {
    return entry.grantsLeases() && (listsClient || entry.node().state() != NodeState.JOINING);
  }

  /** Returns whether a stream should be opened now. */
  boolean needsStream() {
    return stream == null
        && isCandidate()
        && (failures < QUICK_ATTEMPTS || clock.hasPassed(SLOW_RETRY, failedNanos));
  }

  /** Returns the stream that is open or being opened. */
  Optional<ClientStream> stream() {
    return Optional.ofNullable(stream);
  }

  /** Returns the stream on which the lease was granted, if it is still open. */
  Optional<ClientStream> grantedStream() {
    return stream().filter(_ -> granted);
  }

  /** Sets the stream, and closes the previous one. */
  void use(ClientStream next) {
    stream().filter(each -> !each.equals(next)).ifPresent(ClientStream::close);
    stream = next;
    granted = false;
  }

  void onGranted(ClientStream on) {
    use(on);
    granted = true;
    listsClient = true;
    failures = 0;
    onHeard();
  }

  void onHeard() {
    heardNanos = clock.now();
  }

  /**
   * Records the end of the stream.
   *
   * @param starting whether the worker has answered that it is not ready yet
   */
  void onStreamEnded(boolean starting) {
    stream = null;
    granted = false;
    unreachable = !starting;
    failedNanos = clock.now();
    failures++;
  }

  /** Returns true at the first call only, so that a worker causes one warning. */
  boolean startWarning() {
    boolean first = !warned;
    warned = true;
    return first;
  }

  int suspectedWorkers() {
    return suspectedWorkers;
  }

  void setSuspectedWorkers(int count) {
    suspectedWorkers = count;
  }
}
