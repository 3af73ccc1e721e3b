package io.cusinart.api.state;

import java.time.Duration;
import java.util.Optional;

/**
 * Options of a replicated value, which must be the same wherever its name is used. Immutable; start
 * from {@link #DEFAULT}.
 *
 * @param durable whether changes are stored on this node's disk before they count as done
 * @param timeToLive time from the last write until the value expires; empty if it never does
 */
public record StateOptions(boolean durable, Optional<Duration> timeToLive) {

  /** The default options: changes do not wait for the disk, and values do not expire. */
  public static final StateOptions DEFAULT = new StateOptions(false, Optional.empty());

  private static final Duration SHORTEST = Duration.ofSeconds(1);

  /** Checks that the time to live is long enough, given that clocks differ. */
  public StateOptions {
    timeToLive
        .filter(each -> each.compareTo(SHORTEST) < 0)
        .ifPresent(each -> {
          throw new IllegalArgumentException(
              "a time to live must be at least 1 s but is " + each + "; clocks of nodes differ");
        });
  }

  /** Returns these options with durable storage. */
  public StateOptions onDisk() {
    return new StateOptions(true, timeToLive);
  }

  /** Returns these options with a time to live. */
  public StateOptions withTimeToLive(Duration newTimeToLive) {
    return new StateOptions(durable, Optional.of(newTimeToLive));
  }
}
