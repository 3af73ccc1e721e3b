package io.cusinart.core.internal.results;

import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.internal.context.AncestorKeys;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The claim of one attempt for a key, and its wait for other holders. Used by one thread. */
final class KeyClaim {

  /** Interval at which a waiting attempt checks that the holder's node is still a member. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Time by which a claim outlasts its task's deadline, so that a last result can be stored. */
  private static final Duration LEASE_MARGIN = Duration.ofSeconds(1);

  private enum Next {
    CLAIM_AGAIN,
    REPLACE_HOLDER,
    RUN_WITHOUT_CLAIM
  }

  private final ResultClaims store;
  private final Membership membership;
  private final TaskContext task;
  private final String key;
  private final Claimant self;

  /** The latest request, unless it is known that this attempt has no claim. */
  private @Nullable CompletionStage<?> request;

  KeyClaim(ResultClaims store, Membership membership, TaskContext task, String key) {
    this.store = store;
    this.membership = membership;
    this.task = task;
    this.key = key;
    CallingBody body = BodyThreads.caller();
    this.self =
        new Claimant(
            membership.now().self().incarnation(),
            task.id().toString(),
            task.attempt(),
            body == null ? 0 : body.depth());
  }

  /** Returns the stored result, or empty when this attempt is to compute it. Blocks. */
  Optional<byte[]> acquire() {
    Claimant replaced = null;
    while (true) {
      ResultClaims.KeyState state = claim(replaced);
      Claimant holder = state.holder();
      if (self.equals(holder)) {
        return Optional.empty();
      }
      request = null;
      if (holder == null || isKeyOfAncestor()) {
        return Optional.ofNullable(state.result());
      }
      // The holder may need the slot for its nested tasks.
      Next next =
          self.supersedes(holder)
              ? Next.REPLACE_HOLDER
              : KeyedComputation.withoutSlot(() -> await(holder));
      if (next == Next.RUN_WITHOUT_CLAIM) {
        return Optional.empty();
      }
      replaced = next == Next.REPLACE_HOLDER ? holder : null;
    }
  }

  /** An ancestor that computes the same key usually waits for this task. */
  private boolean isKeyOfAncestor() {
    CallingBody body = BodyThreads.caller();
    return body != null && AncestorKeys.contains(body.originOfChildren().headers(), key);
  }

  /** Keeps the slot while the store works, because all queued tasks would start otherwise. */
  private ResultClaims.KeyState claim(@Nullable Claimant replaced) {
    CallingBody body = BodyThreads.caller();
    var released = new AtomicBoolean();
    try {
      return KeyedComputation.withRetries(
          task,
          () -> store.isStarting(key),
          () -> {
            if (body != null && store.lacksQuorum(key) && !released.getAndSet(true)) {
              body.releaseSlot();
            }
            var sent = store.claim(key, self, replaced, lease());
            request = sent;
            return sent;
          });
    } finally {
      if (body != null && released.get()) {
        body.reclaimSlot();
      }
    }
  }

  private Duration remaining() {
    return Duration.between(Instant.now(), task.deadline());
  }

  private Duration lease() {
    return remaining().plus(LEASE_MARGIN);
  }

  private Next await(Claimant holder) {
    Duration reserve = remaining().dividedBy(2);
    boolean wasAbsent = false;
    while (!task.cancelled()) {
      // A new worker may be missing from this node's view for a moment, so it is checked twice.
      MembershipView view = membership.now();
      boolean absent = view.joined() && view.member(holder.node()).isEmpty();
      if (absent && wasAbsent) {
        return Next.REPLACE_HOLDER;
      }
      if (self.mayBlock(holder) && remaining().compareTo(reserve) < 0) {
        return Next.RUN_WITHOUT_CLAIM;
      }
      wasAbsent = absent;
      if (KeyedComputation.withRetries(
          task, () -> false, () -> store.awaitEnd(key, holder, CHECK_INTERVAL))) {
        return Next.CLAIM_AGAIN;
      }
    }
    throw new CancellationException("the task was cancelled while it waited for its key");
  }

  /** Records that the key has a result, which has ended its claim. */
  void onStored() {
    request = null;
  }

  /** Gives up the claim, if this attempt may have it. Does not block. */
  void release() {
    if (request != null) {
      // The release must not overtake a request that a cancelled attempt no longer waits for.
      var _ = request.whenComplete((_, _) -> store.release(key, self, lease()));
    }
  }
}
