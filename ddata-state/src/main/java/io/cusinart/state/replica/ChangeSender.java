package io.cusinart.state.replica;

import io.cusinart.api.Stages;
import java.util.ArrayList;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Sends the changes of this replica to one other worker, in order and one message at a time, so
 * that a slow worker gets fewer and larger messages. Thread-safe.
 */
final class ChangeSender {
  private final Replica replica;
  private final long self;
  private final PeerReplica peer;
  private final LongSupplier stable;
  private final RetryLoop loop = new RetryLoop(this::send);

  private volatile long sent;
  private volatile long confirmed;
  private volatile long announced;

  /**
   * Creates an idle sender.
   *
   * @param self the incarnation of this worker
   * @param stable returns the number that all workers have confirmed
   */
  ChangeSender(Replica replica, long self, PeerReplica peer, LongSupplier stable) {
    this.replica = replica;
    this.self = self;
    this.peer = peer;
    this.stable = stable;
  }

  RetryLoop loop() {
    return loop;
  }

  /** Returns the number up to which the worker needs no deltas from the log. */
  long sent() {
    return sent;
  }

  /** Returns the number up to which the worker has all changes. */
  long confirmed() {
    return confirmed;
  }

  /** Starts to send if the worker lacks changes, or does not know this stable number. */
  void sendNews(long stableNumber) {
    if (sent < replica.log().lastChange() || announced < stableNumber) {
      loop.wake();
    }
  }

  /** Sends the sealed changes, and returns whether the worker now has them all. Blocks. */
  boolean send() {
    ChangeLog.Span span = replica.log().since(sent);
    long stableNumber = stable.getAsLong();
    confirmed = peer.upgraded() ? sendNumbered(span, stableNumber) : sendToEarlierRelease(span);
    sent = span.upTo();
    announced = stableNumber;
    return confirmed >= sent;
  }

  private long sendNumbered(ChangeLog.Span span, long stableNumber) {
    var part = new ArrayList<ReplicaRequest>();
    int bytes = 0;
    for (ReplicaRequest delta : span.deltas()) {
      if (bytes > PeerWire.PART_BYTES) {
        Stages.join(peer.call(new PeerRequest.Changes(self, 0, 0, 0, part)));
        part = new ArrayList<>();
        bytes = 0;
      }
      part.add(delta);
      bytes += delta.news().size();
    }
    var last = new PeerRequest.Changes(self, span.after(), span.upTo(), stableNumber, part);
    return Stages.join(peer.call(last)).number();
  }

  /** Such a worker cannot close a gap itself, so it is sent all buckets. */
  private long sendToEarlierRelease(ChangeLog.Span span) {
    if (span.after() <= sent) {
      PeerReplica.callForEach(span.deltas(), this::sendDelta);
    } else {
      PeerReplica.callForEach(
          replica.slots().stream().filter(each -> !each.isEmpty()).toList(),
          slot ->
              sendDelta(new ReplicaRequest(slot.id().ordinal(), BucketWire.bytes(slot.bucket()))));
    }
    return span.upTo();
  }

  /**
   * A worker with no disk, or a full one, refuses durable buckets, which must not stop the rest.
   */
  private CompletionStage<ReplicaReply> sendDelta(ReplicaRequest delta) {
    return BucketId.ofOrdinal(delta.ordinal()).durable()
        ? peer.transport().apply(delta)
        : peer.call(delta);
  }
}
