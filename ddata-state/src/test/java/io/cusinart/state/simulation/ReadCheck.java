package io.cusinart.state.simulation;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides if the writes to one element or counter explain the result of a read. It knows no
 * buckets, dots or messages.
 *
 * @param writes all that had started when the read ended
 * @param known that of the reader when the read started
 */
record ReadCheck(List<RecordedWrite> writes, Knowledge known, long start, long end) {
  /** A value that moves to another bucket may get a time that is slightly ahead of the clock. */
  private static final long TIME_SLACK_MILLIS = 5;

  /**
   * Returns the amount of a counter's write. Each has a digit of base 4, so a sum shows its parts.
   */
  static long amountOf(int index, boolean mayDecrement) {
    return (mayDecrement && index % 3 == 2 ? -1L : 1L) << (2 * index);
  }

  /** Returns the reason why an element cannot be absent. */
  Optional<String> refuteAbsence() {
    return standing().findFirst().map(each -> "write " + each.number + " is lost");
  }

  /** Returns the reason why an element cannot have any value. */
  Optional<String> refutePresence() {
    return Optional.of("no write is left")
        .filter(_ -> writes.stream().allMatch(each -> refuteValue(each, false).isPresent()));
  }

  /**
   * Returns the reason why an element cannot have the value of a write.
   *
   * @param spread true if a removal may reach the bucket of a new value before that of an old one
   */
  Optional<String> refuteValue(RecordedWrite write, boolean spread) {
    if (write.removal || write.refused) {
      return Optional.of("it was never written");
    }
    if (known.removed().get(write.number)) {
      return Optional.of("it was removed");
    }
    if (known.overwritten().get(write.number) && !(spread && mayBeRemoved(write))) {
      return Optional.of("it was overwritten");
    }
    if (haveAllExpired()) {
      return Optional.of("it has expired");
    }
    return standing()
        .filter(each -> each.start > write.end + TIME_SLACK_MILLIS)
        .findFirst()
        .map(each -> "write " + each.number + " is later");
  }

  /** Returns the reason why a counter cannot have a value. */
  Optional<String> refuteSum(long sum, boolean mayDecrement) {
    long rest = sum;
    for (int i = 0; i < writes.size(); i++) {
      RecordedWrite write = writes.get(i);
      boolean counted = ((rest >> (2 * i)) & 3) != 0;
      rest -= counted ? amountOf(i, mayDecrement) : 0;
      Optional<String> fault =
          ((rest >> (2 * i)) & 3) != 0
              ? Optional.of("is counted more than once")
              : refuteIncrement(write, counted);
      if (fault.isPresent()) {
        return fault.map(why -> "write " + write.number + " " + why);
      }
    }
    return rest == 0 ? Optional.empty() : Optional.of(rest + " was never added");
  }

  private Optional<String> refuteIncrement(RecordedWrite write, boolean counted) {
    if (!counted) {
      return Optional.of("is lost")
          .filter(_ -> isKnown(write) && !mayBeRemoved(write) && !write.mayHaveExpired(end));
    }
    if (write.removal || write.refused) {
      return Optional.of("was never added");
    }
    if (writes.stream().noneMatch(each -> each.mayBeLive(start))) {
      return Optional.of("has expired");
    }
    // The guide allows a deletion to keep the increments of a worker that restarts or is replaced.
    return Optional.of("was deleted")
        .filter(_ -> known.removed().get(write.number) && !write.run.ended);
  }

  private boolean isKnown(RecordedWrite write) {
    return !write.removal && known.seen().get(write.number);
  }

  private boolean mayBeRemoved(RecordedWrite write) {
    return writes.stream().anyMatch(each -> each.removal && each.mayFollow(write));
  }

  /** Concurrent values expire together, with the last of them. */
  private boolean haveAllExpired() {
    return writes.stream()
        .noneMatch(each -> each.mayBeLive(start) && !known.removed().get(each.number));
  }

  /** Returns the writes that the reader must see, unless it sees later ones. */
  private Stream<RecordedWrite> standing() {
    long lastGone =
        writes.stream()
            .filter(each -> !each.refused && (each.removal || each.mayHaveExpired(end)))
            .mapToLong(each -> each.end)
            .max()
            .orElse(-1);
    return writes.stream().filter(each -> isKnown(each) && each.start > lastGone);
  }
}
