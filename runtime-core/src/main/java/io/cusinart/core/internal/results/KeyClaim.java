package io.cusinart.core.internal.results;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.protocol.context.AncestorKeys;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The claim of one attempt for a key, and its wait for other holders. Used by one thread at a time.
 */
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
  private @Nullable CompletionStage<ResultClaims.KeyState> request;

  /** A request of {@link #send} whose answer was not read yet. */
  private @Nullable CompletableFuture<ResultClaims.KeyState> unread;

  private volatile boolean released;
  private volatile boolean waited;

  /**
   * Creates a claim that is not sent yet.
   *
   * @param task the claimant's task, or another element of its batch
   */
  KeyClaim(ResultClaims store, Membership membership, TaskContext task, String key, Claimant self) {
    this.store = store;
    this.membership = membership;
    this.task = task;
    this.key = key;
    this.self = self;
  }

  /** Returns the claimant of the calling thread's task. */
  static Claimant claimantOf(Membership membership, TaskContext task) {
    CallingBody body = BodyThreads.caller();
    return new Claimant(
        membership.now().self().incarnation(),
        task.id().toString(),
        task.attempt(),
        body == null ? 0 : body.depth());
  }

  /** Sends the first request of {@link #acquire} in advance. Does not block. */
  void send() {
    unread = store.claim(key, self, null, lease()).thenCompose(this::replace).toCompletableFuture();
    request = unread;
  }

  private CompletionStage<ResultClaims.KeyState> replace(ResultClaims.KeyState state) {
    Claimant holder = state.holder();
    // After a release, the holder may be the attempt to which the task has moved.
    return holder != null && !released && !self.equals(holder) && mayReplace(holder)
        ? store.claim(key, self, holder, lease())
        : CompletableFuture.completedStage(state);
  }

  private boolean mayReplace(Claimant holder) {
    return self.withAttempt(task.attempt()).supersedes(holder)
        || (store.hasDeparted(holder.node()) && isAbsent(holder));
  }

  private boolean isAbsent(Claimant holder) {
    MembershipView view = membership.now();
    return view.joined() && view.member(holder.node()).isEmpty();
  }

  /** Runs an action when the request of {@link #send} has ended. */
  void whenAnswered(Runnable action) {
    var _ = requireNonNull(unread).whenComplete((_, _) -> action.run());
  }

  /** Tests if the request of {@link #send} has found the key claimed by another attempt. */
  boolean hasFoundHolder() {
    if (unread == null || unread.state() != Future.State.SUCCESS) {
      return false;
    }
    Claimant holder = unread.resultNow().holder();
    return holder != null && !self.equals(holder);
  }

  /** Tests if {@link #acquire} has begun to wait for another holder. Thread-safe. */
  boolean hasWaited() {
    return waited;
  }

  /** Returns the stored result, or empty when this attempt is to compute it. Blocks. */
  Optional<byte[]> acquire() {
    Claimant replaced = null;
    while (true) {
      boolean sentEarlier = unread != null;
      ResultClaims.KeyState state = claim(replaced);
      Claimant holder = state.holder();
      if (self.equals(holder)) {
        return Optional.empty();
      }
      request = null;
      if (sentEarlier && holder == null && state.result() == null) {
        // The store had no room for the claim then, perhaps because of the claims of other batches.
        continue;
      }
      if (holder == null || isKeyOfAncestor()) {
        return Optional.ofNullable(state.result());
      }
      // The holder may need the slot for its nested tasks.
      Next next =
          mayReplace(holder)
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
    var slotReleased = new AtomicBoolean();
    try {
      return KeyedComputation.withRetries(
          task,
          () -> store.isStarting(key),
          () -> {
            if (body != null && store.lacksQuorum(key) && !slotReleased.getAndSet(true)) {
              body.releaseSlot();
            }
            var sent = unread != null ? unread : store.claim(key, self, replaced, lease());
            unread = null;
            request = sent;
            return sent;
          });
    } finally {
      if (body != null && slotReleased.get()) {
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
    waited = true;
    while (!task.cancelled()) {
      // A new worker may be missing from this node's view for a moment, so it is checked twice.
      boolean absent = isAbsent(holder);
      if (absent && wasAbsent) {
        store.recordDeparture(holder.node());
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
    released = true;
    if (request != null) {
      // The release must not overtake a request that a cancelled attempt no longer waits for.
      var _ =
          request.whenComplete((state, _) -> {
            if (state == null || self.equals(state.holder())) {
              store.release(key, self, lease());
            }
          });
    }
  }
}
