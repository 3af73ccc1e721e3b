package io.cusinart.state.replica;

import io.cusinart.core.protocol.context.StateToken;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * The changes of other writers that this replica has merged, and that some worker may still lack. A
 * worker that has these, and this replica's own changes, has all that this replica has.
 * Thread-safe.
 *
 * <p>The delta of a removal names only the latest writes of an entry, and is empty if another
 * worker has removed them first. A reader therefore also needs the changes that came before it.
 * Content that no trusted writer will send becomes a gap in this replica's own numbers.
 */
final class ChangeDependencies {

  /** The source of content whose changes are unknown: a writer that is never a member. */
  static final StateToken UNKNOWN = StateToken.of(-1, 1);

  private final ChangeLog log;
  private final LongUnaryOperator stable;
  private final LongPredicate trusted;
  private final Map<Long, Long> merged = new HashMap<>();
  private boolean needsGap;

  /** The part of {@code merged} that came before the latest removal. */
  private final Map<Long, Long> beforeRemoval = new HashMap<>();

  private boolean hasNewRemoval;

  /**
   * Creates an instance without dependencies.
   *
   * @param stable returns the number up to which a writer's changes need not be named
   * @param trusted tests whether a writer is a member that is not suspected
   */
  ChangeDependencies(ChangeLog log, LongUnaryOperator stable, LongPredicate trusted) {
    this.log = log;
    this.stable = stable;
    this.trusted = trusted;
  }

  /** Records the changes that some content comes from, before it becomes visible. */
  synchronized void add(StateToken sources) {
    sources.numbers().forEach((writer, number) -> merged.merge(writer, number, Math::max));
  }

  /** Records a call whose effect may rest on all that was merged so far. */
  synchronized void onRemoval() {
    hasNewRemoval = true;
    // A token needs an own number, for which a worker that rejoins must compare its replica.
    needsGap |= log.lastChange() == 0;
  }

  /** Forgets the changes that are stable, and those of the writers that fail a test. */
  synchronized void prune(LongPredicate reachable) {
    merged.entrySet().removeIf(this::isStable);
    needsGap |= merged.keySet().removeIf(writer -> !reachable.test(writer));
  }

  private boolean isStable(Map.Entry<Long, Long> change) {
    return change.getValue() <= stable.applyAsLong(change.getKey());
  }

  /** Returns the changes that the whole replica depends on. May raise its last own number. */
  synchronized Map<Long, Long> ofReplica() {
    prune(trusted);
    if (needsGap) {
      needsGap = false;
      log.addGap();
    }
    return Map.copyOf(merged);
  }

  /** Like {@link #ofReplica}, but may leave out what has arrived after the latest removal. */
  synchronized Map<Long, Long> ofRemovals() {
    if (!hasNewRemoval && beforeRemoval.isEmpty()) {
      return Map.of();
    }
    beforeRemoval.entrySet().removeIf(this::isStable);
    if (hasNewRemoval || !beforeRemoval.keySet().stream().allMatch(trusted::test)) {
      hasNewRemoval = false;
      beforeRemoval.clear();
      beforeRemoval.putAll(ofReplica());
    }
    return Map.copyOf(beforeRemoval);
  }
}
