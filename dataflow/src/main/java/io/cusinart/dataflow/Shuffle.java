package io.cusinart.dataflow;

import io.cusinart.api.RuntimeFailure;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * An exchange of entries by key: each partition of a side is a mapper, which stores one part for
 * each reducer. Immutable, and compared by identity, so that a shuffle that a plan reaches on two
 * paths runs once.
 */
final class Shuffle implements Plan.Input {

  static final int MAX_REDUCERS = 65_536;
  private static final int MAX_DEFAULT_REDUCERS = 256;

  /** The owner of a shuffle tracks each part, and sends a handle of it to a reducer. */
  private static final int MAX_PARTS = 250_000;

  private final List<Plan> sides;
  private final int reducers;
  private final CallSite site;
  private final int depth;
  private final Optional<CallSite> missingInput;

  /**
   * Creates a shuffle of one dataset of entries, or of the two of a join.
   *
   * @throws RuntimeFailure.Invalid if it would have too many parts
   */
  Shuffle(List<Plan> sides, OptionalInt requested, CallSite site) {
    int widest = sides.stream().mapToInt(Plan::partitions).max().orElseThrow();
    long mappers = sides.stream().mapToLong(Plan::partitions).sum();
    this.sides = List.copyOf(sides);
    this.reducers = requested.orElse(Math.min(widest, MAX_DEFAULT_REDUCERS));
    this.site = site;
    this.depth =
        1
            + sides.stream()
                .mapToInt(side -> side.input() instanceof Shuffle earlier ? earlier.depth : 0)
                .max()
                .orElseThrow();
    this.missingInput =
        sides.stream().flatMap(side -> side.input().missingInput().stream()).findFirst();
    if (mappers * reducers > MAX_PARTS) {
      String remedy =
          mappers > MAX_PARTS
              ? ""
              : "call withShufflePartitions(%s) before it, or ".formatted(MAX_PARTS / mappers);
      throw new RuntimeFailure.Invalid(
          "%s would shuffle %s partitions into %s, which makes %s parts, and the limit is %s; %sread fewer and larger sources"
              .formatted(
                  site.operation(), mappers, reducers, mappers * reducers, MAX_PARTS, remedy));
    }
  }

  List<Plan> sides() {
    return sides;
  }

  CallSite site() {
    return site;
  }

  /** Returns a number that is greater than that of every shuffle that this one depends on. */
  int depth() {
    return depth;
  }

  @Override
  public Optional<CallSite> missingInput() {
    return missingInput;
  }

  @Override
  public int partitions() {
    return reducers;
  }
}
