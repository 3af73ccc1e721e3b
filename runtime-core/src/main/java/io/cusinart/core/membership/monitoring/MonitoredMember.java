package io.cusinart.core.membership.monitoring;

import java.util.OptionalLong;

/**
 * The heartbeats of one monitored member, and the rules that judge its silence. Times are
 * nanoseconds on the clock of the {@link SwimDetector}. Not thread-safe.
 */
final class MonitoredMember {
  /** Factor for the deadline of a member to which there is no connection yet. */
  private static final int UNCONNECTED_FACTOR = 4;

  /** Factor for the deadline if no helper has replied, since the fault may then be this node's. */
  private static final int UNCONFIRMED_FACTOR = 2;

  /** Factor for the time until a member that is starting may be removed. */
  private static final int STARTING_FACTOR = 3;

  /**
   * The circumstances of a judgment.
   *
   * @param confirmed whether no helper has to confirm the silence, because another worker has
   *     reported the member, or because there is no helper
   * @param urgent whether a removal is being prepared, which cannot wait for a first connection
   * @param healthy whether this node has been running on time
   */
  record Context(boolean confirmed, boolean urgent, boolean healthy) {}

  private final Deadlines deadlines;

  /** True if both ends are workers. Only then does a bad link count. */
  private final boolean betweenWorkers;

  private RingMember peer;
  private boolean recent;
  private long heardNanos;
  private long vouchedNanos;
  private long nextPingNanos;
  private long nextInquiryNanos;
  private boolean everAnswered;
  private boolean helperFailed;
  private boolean refused;
  private boolean portWasSilent;
  private boolean unreachable;
  private OptionalLong voucher = OptionalLong.empty();
  private OptionalLong awaitedSince = OptionalLong.empty();
  private int helpersAsked;

  MonitoredMember(RingMember peer, boolean selfIsWorker, Deadlines deadlines, long nowNanos) {
    this.peer = peer;
    this.deadlines = deadlines;
    this.betweenWorkers = selfIsWorker && peer.worker();
    this.heardNanos = nowNanos;
    this.vouchedNanos = nowNanos;
    this.nextPingNanos = nowNanos;
  }

  RingMember peer() {
    return peer;
  }

  /** Updates the member. {@code newRecent} tells whether it, or this node, has joined recently. */
  void update(RingMember current, boolean newRecent) {
    peer = current;
    recent = newRecent;
  }

  /**
   * Pekko admits a member without waiting for it, so it may be up long before a cold JVM on busy
   * processors has completed its first handshakes.
   */
  private boolean isStarting() {
    return peer.phase() == RingMember.Phase.JOINING || (recent && !everAnswered);
  }

  private long deadlineNanos(boolean urgent) {
    long nanos = deadlines.suspectAfter().toNanos();
    if (refused) {
      return nanos;
    }
    if (isStarting()) {
      return Math.max(nanos * UNCONNECTED_FACTOR, deadlines.overdueAfter().toNanos());
    }
    return everAnswered || urgent ? nanos : nanos * UNCONNECTED_FACTOR;
  }

  /**
   * Records that the member has answered a heartbeat of this node.
   *
   * @param restNanos the time by which the next heartbeat is postponed, and its deadline with it
   */
  void onAnswer(long nowNanos, long restNanos) {
    heardNanos = nowNanos + restNanos;
    vouchedNanos = heardNanos;
    if (restNanos > 0) {
      nextPingNanos = heardNanos + deadlines.interval().toNanos();
    }
    awaitedSince = OptionalLong.empty();
    everAnswered = true;
    helperFailed = false;
    refused = false;
    portWasSilent = false;
    unreachable = false;
    voucher = OptionalLong.empty();
    helpersAsked = 0;
  }

  /** Records whether the member has answered a helper. */
  void onHelperReply(long helper, boolean reached, long nowNanos) {
    if (reached) {
      vouchedNanos = nowNanos;
      voucher = OptionalLong.of(helper);
      helperFailed = false;
    } else {
      helperFailed = true;
      if (voucher.equals(OptionalLong.of(helper))) {
        voucher = OptionalLong.empty();
      }
    }
  }

  /** Records the result of a connection to the member's port. */
  void onPortProbed(PortState found) {
    refused = found == PortState.REFUSES;
    portWasSilent |= found == PortState.SILENT;
  }

  /** Returns whether a heartbeat is due, and records that it is sent. */
  boolean takePing(long nowNanos) {
    if (nowNanos < nextPingNanos) {
      return false;
    }
    nextPingNanos = nowNanos + deadlines.interval().toNanos();
    return true;
  }

  /**
   * Records a heartbeat. The first gets an interval for its handshakes, and a start is not timed.
   */
  void onPingSent(long runningNanos) {
    if (awaitedSince.isEmpty() && !isStarting()) {
      awaitedSince =
          OptionalLong.of(runningNanos + (everAnswered ? 0 : deadlines.interval().toNanos()));
    }
  }

  /**
   * Returns the {@link LocalHealth#runningNanos} of the first heartbeat without an answer. Returns
   * nothing if the member's port has been silent since then: the kernel of an overloaded machine
   * still accepts connections, so the network has caused that delay.
   */
  OptionalLong awaitedSince() {
    return portWasSilent ? OptionalLong.empty() : awaitedSince;
  }

  /**
   * Returns whether it is time to probe the port and to ask helpers, and records that it is done.
   */
  boolean takeInquiry(long nowNanos) {
    if (!isLate(nowNanos)
        || nowNanos < nextInquiryNanos
        || peer.phase() == RingMember.Phase.ENDED) {
      return false;
    }
    nextInquiryNanos = nowNanos + deadlines.interval().toNanos();
    return true;
  }

  /** Returns whether the answer to the last heartbeat has taken half an interval or more. */
  boolean isLate(long nowNanos) {
    return nowNanos - heardNanos >= deadlines.interval().toNanos() * 3 / 2;
  }

  /** Returns whether a helper's reply could change the judgment soon. */
  boolean needsHelpers(boolean urgent, long nowNanos) {
    long leftNanos = heardNanos + deadlineNanos(urgent) - nowNanos;
    return leftNanos <= deadlines.suspectAfter().toNanos() && !(betweenWorkers && unreachable);
  }

  /** Returns the helper that has last reached the member. */
  OptionalLong voucher() {
    return voucher;
  }

  /** Returns a number that selects the next helper, so that all are asked in turn. */
  int nextHelper() {
    return helpersAsked++;
  }

  /** Judges the member by its silence alone. */
  void judgeByDeadline(long nowNanos) {
    unreachable = nowNanos - heardNanos >= deadlines.suspectAfter().toNanos();
  }

  /** Judges the member by its silence and the replies of the helpers. */
  void judge(Context context, long nowNanos) {
    long deadline = deadlineNanos(context.urgent());
    boolean confirmed = helperFailed || context.confirmed();
    boolean accused =
        (refused || context.healthy() || unreachable)
            && nowNanos - vouchedNanos
                >= deadline * (refused || confirmed ? 1 : UNCONFIRMED_FACTOR);
    unreachable =
        accused
            || (unreachable && betweenWorkers)
            || silenceNanos(nowNanos) >= Math.max(deadline, deadlines.escalateAfterNanos());
  }

  /** A link to or from a client is not silent while a helper reaches its other end. */
  private long silenceNanos(long nowNanos) {
    return nowNanos - (betweenWorkers ? heardNanos : vouchedNanos);
  }

  boolean hasEverAnswered() {
    return everAnswered;
  }

  boolean isUnreachable() {
    return unreachable;
  }

  boolean isAnswering(long nowNanos) {
    return everAnswered && nowNanos - heardNanos < deadlines.suspectAfter().toNanos();
  }

  /**
   * Returns whether the member has been unreachable for so long that its removal is prepared.
   *
   * @param cheap whether this node can afford to probe all workers for a refused port, which their
   *     vote usually resolves
   */
  boolean isEscalated(long nowNanos, boolean cheap) {
    return unreachable
        && ((refused && cheap) || silenceNanos(nowNanos) >= deadlines.escalateAfterNanos());
  }

  /** Returns whether the member may be removed. */
  boolean isOverdue(long nowNanos) {
    int factor = isStarting() ? STARTING_FACTOR : 1;
    return unreachable
        && (refused || silenceNanos(nowNanos) >= deadlines.overdueAfter().toNanos() * factor);
  }
}
