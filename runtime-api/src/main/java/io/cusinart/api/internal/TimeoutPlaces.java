package io.cusinart.api.internal;

import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;

/**
 * The lines at which attempts were when they timed out. Each is kept as long as its attempt is
 * reachable. It is no component of the receipt, because a stored result that contains a receipt can
 * be read only with the same declaration. Thread-safe.
 */
public final class TimeoutPlaces {

  /** The text between a line and the actor for which the task's tells wait. */
  public static final String TELLS_WAIT = ", waiting for its tells to ";

  private record Place(TaskId task, String line) {}

  private static final Map<Receipt.Attempt, Place> PLACES =
      Collections.synchronizedMap(new WeakHashMap<>());

  private TimeoutPlaces() {}

  /** Records the task that an attempt was running, which may be any element of a batch. */
  public static void put(Receipt.Attempt attempt, TaskId task, String line) {
    PLACES.put(attempt, new Place(task, line));
  }

  /** Tests if a task has timed out while it waited for its tells. */
  public static boolean waitedForTells(Receipt receipt) {
    return find(receipt).filter(place -> place.line().contains(TELLS_WAIT)).isPresent();
  }

  private static Optional<Place> find(Receipt receipt) {
    return receipt.attempts().reversed().stream()
        .map(PLACES::get)
        .filter(Objects::nonNull)
        .findFirst();
  }

  /** Returns the end of a message that tells where a task was; empty if that is unknown. */
  public static String describe(Receipt receipt) {
    return find(receipt)
        .map(place ->
            "; %s was at %s"
                .formatted(
                    place.task().equals(receipt.task()) ? "it" : "task " + place.task(),
                    place.line()))
        .orElse("");
  }
}
