package io.cusinart.dataflow;

import io.cusinart.api.RuntimeFailure;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * An exchange of elements: each partition of a side is a mapper, which stores one part for each
 * reducer. Immutable, and compared by identity, so that a shuffle that a plan reaches on two paths
 * runs once.
 */
final class Shuffle implements Plan.Input {

  private static final int MAX_REDUCERS = 65_536;
  private static final int MAX_DEFAULT_REDUCERS = 256;

  /** The owner of a shuffle tracks each part, and sends a handle of it to a reducer. */
  private static final int MAX_PARTS = 250_000;

  /** The rule by which a mapper chooses the reducer of an element. */
  enum Routing {
    BY_KEY,
    IN_TURN
  }

  private final List<Plan> sides;
  private final Routing routing;
  private final OptionalInt requested;
  private final CallSite site;
  private final Extent declared;
  private final Extent tuned;
  private final boolean tooWideAsDeclared;
  private final int spareMappers;
  private final int depth;
  private final double maxElements;
  private final Optional<CallSite> missingInput;

  /**
   * Creates a shuffle of one dataset, or of the two of a join.
   *
   * @throws RuntimeFailure.Invalid if it would have too many parts on any cluster
   */
  Shuffle(List<Plan> sides, Routing routing, OptionalInt requested, CallSite site) {
    this.sides = List.copyOf(sides);
    this.routing = routing;
    this.requested = requested;
    this.site = site;
    Extent tunedMappers = extentOfSides(Plan.Input::tuned);
    int most = countReducers(tunedMappers.partitions(), defaultAfter(tunedMappers));
    this.tuned = new Extent(most, most, requested.orElse(Math.min(most, tunedMappers.needed())));
    Extent mappers = extentOfSides(Plan.Input::declared);
    int reducers = requested.orElse(defaultAfter(mappers));
    this.tooWideAsDeclared = (long) mappers.partitions() * reducers > MAX_PARTS;
    this.declared = tooWideAsDeclared ? tuned : Extent.of(reducers);
    this.spareMappers =
        MAX_PARTS / declared.partitions()
            - (tooWideAsDeclared ? tunedMappers : mappers).partitions();
    this.depth =
        1
            + sides.stream()
                .flatMap(side -> side.input().shuffles().stream())
                .mapToInt(Shuffle::depth)
                .max()
                .orElse(0);
    this.maxElements = sides.stream().mapToDouble(Plan::maxElements).sum();
    this.missingInput =
        sides.stream().flatMap(side -> side.input().missingInput().stream()).findFirst();
  }

  private Extent extentOfSides(Function<Plan.Input, Extent> extentOf) {
    return sides.stream().map(Plan::input).map(extentOf).reduce(Extent::plus).orElseThrow();
  }

  private static int defaultAfter(Extent mappers) {
    return Math.min(mappers.width(), MAX_DEFAULT_REDUCERS);
  }

  /** Returns a number of reducers that a program has chosen, if it is valid. */
  static int checkCount(int count) {
    if (count < 1 || count > MAX_REDUCERS) {
      throw new IllegalArgumentException("count must be 1 to " + MAX_REDUCERS + " but is " + count);
    }
    return count;
  }

  /**
   * Returns the number of reducers that the program has chosen, or else as many of the wanted ones
   * as the limit of parts allows.
   *
   * @throws RuntimeFailure.Invalid if the shuffle would have too many parts
   */
  int countReducers(long mappers, int wanted) {
    int most = maxReducersAfter(mappers);
    int reducers = requested.orElse(Math.min(wanted, most));
    if (mappers * reducers > MAX_PARTS) {
      String fewer =
          routing == Routing.BY_KEY
              ? "call withShufflePartitions(%s) before it, or "
              : "pass at most %s, or ";
      throw new RuntimeFailure.Invalid(
          "%s would shuffle %s partitions into %s, which makes %s parts, and the limit is %s; %sread fewer and larger sources"
              .formatted(
                  site.operation(),
                  mappers,
                  reducers,
                  mappers * reducers,
                  MAX_PARTS,
                  mappers > MAX_PARTS ? "" : fewer.formatted(most)));
    }
    return reducers;
  }

  /** Returns the number of reducers that the limit of parts allows. */
  static int maxReducersAfter(long mappers) {
    return Math.clamp(MAX_PARTS / mappers, 1, MAX_REDUCERS);
  }

  boolean isByKey() {
    return routing == Routing.BY_KEY;
  }

  boolean hasRequestedCount() {
    return requested.isPresent();
  }

  /** Returns whether a mapper for each declared partition would exceed the limit of parts. */
  boolean isTooWideAsDeclared() {
    return tooWideAsDeclared;
  }

  /** Returns for how many more mappers the declared reducers leave room. */
  int spareMappers() {
    return spareMappers;
  }

  List<Plan> sides() {
    return sides;
  }

  /** Returns the sink of the mappers. */
  Stage.Store sinkFor(int reducers, boolean zoneRulesDiffer) {
    return switch (routing) {
      case BY_KEY ->
          zoneRulesDiffer ? new Stage.ByKeyWithInstants(reducers) : new Stage.ByKey(reducers);
      case IN_TURN -> new Stage.InTurn(reducers);
    };
  }

  CallSite site() {
    return site;
  }

  /** Returns a number that is greater than that of every shuffle that this one depends on. */
  int depth() {
    return depth;
  }

  @Override
  public List<Shuffle> shuffles() {
    return List.of(this);
  }

  @Override
  public Optional<CallSite> missingInput() {
    return missingInput;
  }

  @Override
  public double maxElements() {
    return maxElements;
  }

  @Override
  public Extent declared() {
    return declared;
  }

  @Override
  public Extent tuned() {
    return tuned;
  }
}
