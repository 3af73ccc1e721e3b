package io.cusinart.log;

import io.cusinart.api.Stages;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import io.cusinart.log.internal.proto.StateProto.GroupStatus;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The lease of one processor on its group. The shard gives it for 10 s, and fences the commits of a
 * holder that has lost it. Thread-safe.
 */
final class GroupLease {

  private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(3);

  /** Time after the request for a renewal in which the lease is certainly held. */
  private static final Duration CERTAIN_FOR = Duration.ofSeconds(6);

  private final ConsumerGroup group;
  private final LogClient client;
  private final String holder = UUID.randomUUID().toString();

  /** The epoch of the lease; 0 without one. */
  private final AtomicLong epoch = new AtomicLong();

  private volatile long renewedNanos;

  GroupLease(ConsumerGroup group) {
    this.group = group;
    this.client = group.log.logs().client();
  }

  boolean isHeld() {
    return epoch.get() != 0;
  }

  private CompletionStage<GroupStatus> send(GroupChange.Builder change, long ofEpoch) {
    long sentNanos = client.scheduler().nanoTime();
    boolean renews = change.hasLease();
    return client
        .changeGroup(group.log.name(), group.name, change.setHolder(holder).setEpoch(ofEpoch))
        .whenComplete((_, failed) -> {
          if (failed == null && renews) {
            renewedNanos = sentNanos;
          } else if (failed != null && !LogFailure.of(failed).isTransient()) {
            epoch.compareAndSet(ofEpoch, 0);
          }
        });
  }

  /** Takes the lease unless another processor has it, and returns the group's offset. Blocks. */
  OptionalLong acquire() {
    if (Stages.join(client.describeGroup(group.log.name(), group.name)).getLeased()) {
      return OptionalLong.empty();
    }
    try {
      GroupStatus status = Stages.join(send(GroupChange.newBuilder().setLease(true), 0));
      epoch.set(status.getEpoch());
      renewLater(status.getEpoch());
      return OptionalLong.of(status.getOffset());
    } catch (LogFailure refused) {
      if (refused.code() == Code.FAILED_PRECONDITION
          && Stages.join(client.describeGroup(group.log.name(), group.name)).getEpoch() != 0) {
        return OptionalLong.empty(); // Another processor was faster.
      }
      throw refused;
    }
  }

  private void renewLater(long ofEpoch) {
    Runnable renew =
        () -> {
          if (epoch.get() == ofEpoch) {
            var _ = send(GroupChange.newBuilder().setLease(true), ofEpoch);
            renewLater(ofEpoch);
          }
        };
    var _ = client.scheduler().after(RENEWAL_INTERVAL, renew);
  }

  /** Commits an offset, or returns false if the lease is lost. Blocks. */
  boolean commit(long offset) {
    return change(GroupChange.newBuilder().setCommit(offset));
  }

  /** Returns whether the lease is held. Blocks to renew it if it may have run out. */
  boolean confirm() {
    return isCertain() || change(GroupChange.newBuilder().setLease(true));
  }

  /** Returns true if the lease is held, and cannot have run out. */
  boolean isCertain() {
    return isHeld() && client.scheduler().nanoTime() - renewedNanos < CERTAIN_FOR.toNanos();
  }

  private boolean change(GroupChange.Builder change) {
    long held = epoch.get();
    try {
      if (held != 0) {
        var _ = Stages.join(send(change, held));
      }
      return held != 0;
    } catch (LogFailure failed) {
      if (failed.code() == Code.FAILED_PRECONDITION) {
        return false;
      }
      throw failed;
    }
  }

  /** Gives the lease up, so that another processor need not wait for its end. */
  CompletionStage<?> release() {
    long held = epoch.getAndSet(0);
    return held == 0
        ? CompletableFuture.completedStage(null)
        : send(GroupChange.newBuilder().setRelease(true), held);
  }
}
