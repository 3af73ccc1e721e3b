package io.cusinart.childjvms.driver;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The programs that other workers have reported. The running programs of a worker count as lost
 * when the incarnation that reported them has been out of the cluster for {@link #ABSENCE}. A
 * worker that was only cut off corrects this with its next report. Thread-safe.
 */
final class ProgramRegistry {

  /** Covers a worker that is removed and joins again at once, while its programs keep running. */
  static final Duration ABSENCE = Duration.ofSeconds(15);

  /**
   * The latest report of a worker.
   *
   * @param absentSinceMillis the time since which its sender has not been a member, if it is none
   * @param gone true once the sender has been absent for long enough
   */
  private record Entry(
      PeerId sender,
      long version,
      List<ProgramStatus> programs,
      OptionalLong absentSinceMillis,
      boolean gone) {}

  /**
   * A reported program.
   *
   * @param reporter the incarnation of its worker
   * @param gone true if that incarnation has left for good
   */
  record Reported(ProgramStatus status, PeerId reporter, boolean gone) {}

  private final Map<NodeId, Entry> entries = new HashMap<>();

  /** Replaces the programs of a worker, unless this incarnation has sent a later report. */
  synchronized void onReport(PeerId sender, long version, List<ProgramStatus> programs) {
    Entry before = entries.get(sender.id());
    if (before == null || !before.sender().equals(sender) || before.version() <= version) {
      entries.put(sender.id(), new Entry(sender, version, programs, OptionalLong.empty(), false));
    }
  }

  /** Notes which workers are absent, and forgets those that have been so for the retention. */
  synchronized void onMembers(Collection<PeerId> members, long nowMillis, Duration retention) {
    entries.replaceAll((_, entry) -> {
      OptionalLong since =
          members.contains(entry.sender())
              ? OptionalLong.empty()
              : OptionalLong.of(entry.absentSinceMillis().orElse(nowMillis));
      boolean gone = nowMillis - since.orElse(nowMillis) >= ABSENCE.toMillis();
      return new Entry(entry.sender(), entry.version(), entry.programs(), since, gone);
    });
    entries
        .values()
        .removeIf(entry ->
            nowMillis - entry.absentSinceMillis().orElse(nowMillis) > retention.toMillis());
  }

  synchronized List<Reported> list() {
    return entries.values().stream()
        .flatMap(entry ->
            entry.programs().stream()
                .map(each -> new Reported(current(each, entry), entry.sender(), entry.gone())))
        .toList();
  }

  private static ProgramStatus current(ProgramStatus reported, Entry entry) {
    return entry.gone() && !reported.hasEnded()
        ? reported.unconfirmed(entry.absentSinceMillis().orElseThrow())
        : reported;
  }
}
