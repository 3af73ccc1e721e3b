package io.cusinart.core.internal.spawned;

import io.cusinart.core.protocol.context.Keeper;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The keepers for which a worker has something, and the programs that it keeps for them.
 * Thread-safe.
 */
final class KeeperLedger {

  /**
   * The result of removing keepers.
   *
   * @param keepers those that were in the ledger
   * @param programs the ended programs that no keeper needs any longer
   */
  record Released(Set<Keeper> keepers, Set<Long> programs) {}

  private record Entry(long learnedNanos, Set<Long> programs) {}

  private final Map<Keeper, Entry> entries = new HashMap<>();
  private final Map<Long, Integer> keepersOfProgram = new HashMap<>();
  private final Set<Long> postponed = new HashSet<>();

  synchronized void add(Keeper keeper, long program, long nowNanos) {
    Entry entry = entries.computeIfAbsent(keeper, _ -> new Entry(nowNanos, new HashSet<>()));
    if (entry.programs().add(program)) {
      keepersOfProgram.merge(program, 1, Integer::sum);
    }
  }

  synchronized boolean keeps(long program) {
    return keepersOfProgram.containsKey(program);
  }

  /** Records the end of a program. Returns true if a keeper still needs it. */
  synchronized boolean postponeEnd(long program) {
    boolean kept = keeps(program);
    if (kept) {
      postponed.add(program);
    }
    return kept;
  }

  synchronized List<Keeper> keepers() {
    return List.copyOf(entries.keySet());
  }

  synchronized boolean isEmpty() {
    return entries.isEmpty();
  }

  synchronized boolean isKnownSince(Keeper keeper, long nanos) {
    Entry entry = entries.get(keeper);
    return entry != null && nanos - entry.learnedNanos() > 0;
  }

  /**
   * Removes keepers that have ended.
   *
   * @param isMember tests a program, which may have ended before this worker has learned of it
   */
  synchronized Released remove(Collection<Keeper> ended, LongPredicate isMember) {
    var released = new Released(new HashSet<>(), new HashSet<>());
    for (Keeper keeper : ended) {
      Entry entry = entries.remove(keeper);
      if (entry == null) {
        continue;
      }
      released.keepers().add(keeper);
      for (long program : entry.programs()) {
        keepersOfProgram.computeIfPresent(program, (_, count) -> count == 1 ? null : count - 1);
        if (!keeps(program) && (postponed.remove(program) || !isMember.test(program))) {
          released.programs().add(program);
        }
      }
    }
    return released;
  }
}
