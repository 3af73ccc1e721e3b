package io.cusinart.sharding.entity;

import static java.util.Objects.requireNonNull;

import io.cusinart.sharding.entity.Entity.Next;
import io.cusinart.sharding.entity.EntityStateCodec.Loaded;
import io.cusinart.sharding.entity.StoreOperation.BatchCommit;
import io.cusinart.sharding.entity.StoreOperation.Commit;
import io.cusinart.sharding.entity.StoreOperation.KeyedReply;
import io.cusinart.sharding.entity.StoreReply.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the first commands of a batch on a stored state, and yields their results and one commit.
 * Used once, by one thread.
 *
 * <p>A large state is decoded and encoded once for a run of commands. Each command gets its own
 * {@linkplain StateCopies copy}, so its changes in place count only if it saves them, and reach no
 * earlier reply. Where a copy is not enough, the run ends, and the next one reads its result back.
 */
final class BatchExecution<S extends Entity<S, C, R>, C, R> {

  /** The longest time for which commands start, so that slow ones do not time out together. */
  static final Duration TIME_SLICE = Duration.ofMillis(50);

  /** A smaller state is cheap to encode, so each command's result is checked and read back. */
  private static final int MAX_SMALL_STATE_BYTES = 1_024;

  /** The place where commands run. */
  enum Site {
    /** Encodes all replies, and leaves a command that fails to its caller. */
    LEADER,
    CALLER
  }

  /**
   * A command.
   *
   * @param command returns a new copy for each execution
   * @param receipt the reply that the shard has for the idempotency key; empty if there is none
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Input<C>(Supplier<C> command, String idempotencyKey, byte[] receipt) {}

  /** The result of a command. */
  sealed interface Result<R> {}

  record Returned<R>(R reply) implements Result<R> {}

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Encoded<R>(byte[] reply) implements Result<R> {}

  record Failed<R>(Throwable cause) implements Result<R> {}

  /** A result, and whether it has changed the state or added a receipt. */
  private record Step<R>(Result<R> result, boolean changes) {}

  private final EntityDefinition<S, C, R> definition;
  private final String key;
  private final State stored;
  private final List<Input<C>> inputs;
  private final Site site;
  private final List<Step<R>> steps = new ArrayList<>();

  /** The replies to the idempotency keys that are new in this batch. */
  private final Map<String, byte[]> receipts = new HashMap<>();

  /** The encoded state after the last run that has changed it; empty if that run has deleted it. */
  private byte @Nullable [] changedState;

  private long replyBytes;
  private long startNanos;
  private long sliceNanos;

  BatchExecution(
      EntityDefinition<S, C, R> definition,
      String key,
      State stored,
      List<Input<C>> inputs,
      Site site) {
    this.definition = definition;
    this.key = key;
    this.stored = stored;
    this.inputs = inputs;
    this.site = site;
  }

  /** Runs at least one command, and starts others during the time slice. Returns their results. */
  List<Result<R>> execute(Duration timeSlice) {
    sliceNanos = timeSlice.toNanos();
    startNanos = definition.clock().nanoTime();
    boolean singly = false;
    while (canContinue()) {
      int before = steps.size();
      try {
        if (!replayReceipt()) {
          runCommands(singly);
        }
      } catch (Exception | Error unreadableOrUnsavable) {
        boolean oneCommand = steps.size() - before <= 1;
        undoStepsFrom(before);
        if (oneCommand) {
          steps.add(new Step<>(new Failed<>(unreadableOrUnsavable), false));
        } else {
          // Only a save after each command shows which one is at fault.
          singly = true;
          startNanos = definition.clock().nanoTime();
        }
      }
    }
    return steps.stream().map(Step::result).toList();
  }

  private boolean canContinue() {
    return steps.isEmpty()
        || (steps.size() < inputs.size()
            && replyBytes < EntityHost.MAX_MESSAGE_BYTES
            && !(site == Site.LEADER && steps.getLast().result() instanceof Failed)
            && definition.clock().nanoTime() - startNanos < sliceNanos);
  }

  /** Answers the next command if its idempotency key has a reply. */
  private boolean replayReceipt() {
    Input<C> input = inputs.get(steps.size());
    byte[] receipt = receipts.getOrDefault(input.idempotencyKey(), input.receipt());
    if (receipt.length > 0) {
      addStep(new Encoded<>(receipt), false);
    }
    return receipt.length > 0;
  }

  /** Decodes the state, runs commands on it, and encodes the result. */
  private void runCommands(boolean singly) {
    long decodeStart = definition.clock().nanoTime();
    byte[] encoded = changedState == null ? stored.data() : changedState;
    Loaded<S> loaded = definition.load(key, encoded);
    if (steps.isEmpty()) {
      startNanos += definition.clock().nanoTime() - decodeStart;
    }
    // Unknown components are attached to the decoded objects themselves.
    Next<S, R> change =
        singly || encoded.length <= MAX_SMALL_STATE_BYTES || !loaded.unknown().isEmpty()
            ? runNext(loaded.state(), false)
            : runOnCopies(loaded.state());
    if (change != null) {
      changedState = definition.encode(key, change, loaded, encoded);
    }
  }

  /** Runs at least one command, and returns the last result that saves or deletes. */
  private @Nullable Next<S, R> runOnCopies(S decoded) {
    var copies = new StateCopies<>(decoded, definition.immutables());
    Optional<S> state = copies.create();
    if (state.isEmpty()) {
      return runNext(decoded, false);
    }
    Next<S, R> lastChange = null;
    while (state.isPresent()) {
      int before = steps.size();
      Next<S, R> change = replayReceipt() ? null : runNext(state.get(), lastChange != null);
      lastChange = change == null ? lastChange : change;
      if (steps.size() == before || !canContinue() || (change != null && change.deletes())) {
        break;
      }
      if (change != null) {
        copies = new StateCopies<>(requireNonNull(change.state()), definition.immutables());
      }
      state = copies.create();
    }
    return lastChange;
  }

  /**
   * Runs the next command, and returns its result if it saves or deletes.
   *
   * @param unsaved true if the state has not been read back. A failure then adds no step, since it
   *     may be due to that: a saved {@code List.of()}, for example, comes back modifiable
   */
  private @Nullable Next<S, R> runNext(S state, boolean unsaved) {
    Input<C> input = inputs.get(steps.size());
    try {
      Next<S, R> next = definition.run(EntityDefinition.idOf(key), state, input.command().get());
      S saved = next.state();
      if (saved != null) {
        var _ = DueTimeCodec.dueTimeOf(key, saved);
      }
      boolean changes = saved != null || next.deletes();
      if (input.idempotencyKey().isEmpty()) {
        addStep(toResult(next.reply()), changes);
      } else {
        byte[] receipt = definition.encodeReceipt(key, next.reply());
        receipts.put(input.idempotencyKey(), receipt);
        addStep(new Encoded<>(receipt), true);
      }
      return changes ? next : null;
    } catch (Exception | Error thrown) {
      if (!unsaved) {
        addStep(new Failed<>(thrown), false);
      }
      return null;
    }
  }

  private Result<R> toResult(R reply) {
    if (site == Site.CALLER) {
      return new Returned<>(reply);
    }
    byte[] encoded = definition.objects().encode(reply);
    if (encoded.length > EntityHost.MAX_MESSAGE_BYTES) {
      throw new IllegalStateException("the reply is too large to travel");
    }
    return new Encoded<>(encoded);
  }

  private void addStep(Result<R> result, boolean changes) {
    steps.add(new Step<>(result, changes));
    replyBytes += sizeOf(result);
  }

  private static int sizeOf(Result<?> result) {
    return result instanceof Encoded<?>(byte[] reply) ? reply.length : 0;
  }

  private void undoStepsFrom(int first) {
    while (steps.size() > first) {
      Step<R> undone = steps.removeLast();
      replyBytes -= sizeOf(undone.result());
      if (undone.changes()) {
        receipts.remove(inputs.get(steps.size()).idempotencyKey());
      }
    }
  }

  /** Returns the number of results at the beginning that are valid without the commit. */
  int countResultsBeforeChange() {
    return (int) steps.stream().takeWhile(each -> !each.changes()).count();
  }

  /**
   * Returns the commit of all changes.
   *
   * @param reply the shard's reply if it applies the commit
   */
  StoreOperation toCommit(byte[] reply, Duration keyRetention) {
    boolean deletes = changedState != null && changedState.length == 0;
    byte[] state = changedState == null ? new byte[0] : changedState;
    var commit = new Commit(key, stored.version(), state, deletes, reply, StoreOperation.NO_KEY, 0);
    var replies = new ArrayList<KeyedReply>();
    receipts.forEach((idempotencyKey, data) -> replies.add(new KeyedReply(idempotencyKey, data)));
    return replies.isEmpty() ? commit : new BatchCommit(commit, replies, keyRetention.toMillis());
  }
}
