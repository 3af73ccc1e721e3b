package io.cusinart.core.node.programs;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Charges the growth of a process's file descriptors to the programs whose tasks ran meanwhile. The
 * system does not record who has opened one, so this is an estimate. Pure; not thread-safe.
 */
final class DescriptorLedger {
  private static final int MAX_ACCOUNTS = 100;

  private static final class Account {
    long grown;
    long rounds;
    long largestStep;
    String source = "";
  }

  private final SequencedMap<Long, Account> accounts = new LinkedHashMap<>();
  private Map<Long, String> previous = Map.of();
  private long open;
  private long grown;

  /** The growth without any program, such as connections, whose end does not reduce a leak. */
  private long uncharged;

  DescriptorLedger(long open) {
    this.open = open;
  }

  /**
   * Records a count.
   *
   * @param active the programs with tasks since the previous count, each with a computation
   * @param resident the programs that may have threads here, which are charged if no task ran
   */
  void record(long newOpen, Map<Long, String> active, Set<Long> resident) {
    long step = newOpen - open;
    open = newOpen;
    var charged = new HashMap<>(active);
    if (charged.isEmpty() && step > 0) {
      // A task may have run just after the previous count, and been reported with it.
      charged.putAll(previous);
      resident.forEach(program -> charged.putIfAbsent(program, ""));
    }
    previous = active;
    grown = Math.max(0, grown + (charged.isEmpty() ? Math.min(0, uncharged + step) : step));
    uncharged =
        Math.clamp(uncharged + (charged.isEmpty() ? step : 0), 0, Math.max(0, open - grown));
    charged.forEach((program, source) -> charge(program, source, step));
    accounts.values().forEach(each -> each.grown = Math.clamp(each.grown, 0, grown));
    while (accounts.size() > MAX_ACCOUNTS) {
      accounts.remove(
          Collections.min(
                  accounts.entrySet(), Comparator.comparingLong(each -> each.getValue().grown))
              .getKey());
    }
  }

  private void charge(long program, String source, long step) {
    Account account = accounts.computeIfAbsent(program, _ -> new Account());
    account.grown += step;
    account.rounds++;
    if (step > account.largestStep && !source.isEmpty()) {
      account.largestStep = step;
      account.source = source;
    }
  }

  /** Returns how many of the open descriptors were added while tasks ran. */
  long grown() {
    return grown;
  }

  /**
   * Returns the likeliest origin. A program that runs all the time sees all growth, so among those
   * that have seen much of it, the one that has needed the least time is chosen.
   */
  Optional<Leftover> findSuspect() {
    long most = accounts.values().stream().mapToLong(each -> each.grown).max().orElse(0);
    return accounts.entrySet().stream()
        .filter(each -> 2 * each.getValue().grown > most)
        .max(
            Comparator.comparingDouble(
                each -> each.getValue().grown / (double) each.getValue().rounds))
        .map(each ->
            new Leftover(
                Leftover.Kind.DESCRIPTORS,
                each.getKey(),
                each.getValue().source,
                each.getValue().grown));
  }
}
