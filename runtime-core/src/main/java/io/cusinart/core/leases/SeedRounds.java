package io.cusinart.core.leases;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.leases.LeaseMessage.Refused;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The attempts of a client to get a lease at its seeds. A round tries all of them at once, and is
 * over when each has answered or failed. Not thread-safe.
 */
final class SeedRounds {
  /** The reason of a failure at an address where no process listens. */
  static final String NOT_LISTENING = "connection refused";

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int MAX_NAMED_SEEDS = 3;

  /** Longer than the attempts to connect take, so a seed that fails later has accepted one. */
  private static final Duration SLOW_FAILURE = Duration.ofSeconds(4);

  private static final int MAX_SLOW_ROUNDS = 4;

  /** Shorter than the attempts to connect to a silent address take. */
  private static final Duration QUICK_FAILURE = Duration.ofSeconds(3);

  private static final int MAX_QUICK_ROUNDS = 10;

  private record Failure(String seed, Optional<Refused.Cause> cause, boolean old, String reason) {}

  private final List<ClientStream> open = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();
  private final RunningClock clock;
  private long begunNanos;
  private boolean resolving;
  private int rounds;
  private boolean slow;
  private boolean quick;

  SeedRounds(RunningClock clock) {
    this.clock = clock;
  }

  /** Begins a round, whose seeds must then be resolved. Returns false if one is in progress. */
  boolean begin() {
    if (!isOver()) {
      return false;
    }
    resolving = true;
    rounds++;
    slow = false;
    failures.clear();
    return true;
  }

  void onResolved(List<ClientStream> attempts) {
    resolving = false;
    begunNanos = clock.nanoTime();
    open.addAll(attempts);
  }

  boolean isOver() {
    return !resolving && open.isEmpty();
  }

  /** Returns the attempts that have had no answer yet. */
  List<ClientStream> open() {
    return List.copyOf(open);
  }

  /** Records that a seed has granted the lease, so that its stream is no longer an attempt. */
  void onGranted(ClientStream stream) {
    open.remove(stream);
  }

  void onRefused(ClientStream stream, Refused refusal) {
    add(
        stream,
        new Failure(stream.address(), Optional.of(refusal.cause()), false, refusal.reason()));
  }

  /**
   * Records that a stream could not be opened, or has ended without an answer.
   *
   * @param old whether the seed accepts no lease streams
   */
  void onFailed(ClientStream stream, boolean old, String reason) {
    add(stream, new Failure(stream.address(), Optional.empty(), old, reason));
  }

  private void add(ClientStream stream, Failure failure) {
    if (open.remove(stream)) {
      failures.add(failure);
      slow |= clock.nanoTime() - begunNanos >= SLOW_FAILURE.toNanos();
      quick = clock.nanoTime() - begunNanos < QUICK_FAILURE.toNanos();
    }
  }

  /**
   * Returns whether a seed of the last round has dropped the connection without an answer. A load
   * balancer does so for a dead backend, and passes the next connection to another.
   */
  boolean isWorthRepeatingAtOnce() {
    return quick
        && rounds < MAX_QUICK_ROUNDS
        && failures.stream().allMatch(each -> each.cause().isEmpty() && !each.old())
        && failures.stream()
            .map(Failure::reason)
            .anyMatch(each -> !each.equals(NOT_LISTENING) && !each.contains("certificate"));
  }

  /**
   * Returns whether a seed of the last round has asked the client to try again, or seems to be
   * overloaded, as when hundreds of clients connect at once.
   */
  boolean isWorthRepeating() {
    boolean overloaded =
        slow
            && rounds < MAX_SLOW_ROUNDS
            && failures.stream().allMatch(each -> each.cause().isEmpty());
    return failures.stream().noneMatch(Failure::old)
        && (overloaded || find(Refused.Cause.NOT_READY).isPresent());
  }

  /** Returns the most telling reason why the last round has not brought a lease. */
  RuntimeException explain() {
    Optional<Failure> old = failures.stream().filter(Failure::old).findFirst();
    if (old.isPresent()) {
      return new LeaseRefusedException(
          LeaseRefusedException.Kind.NEEDS_MEMBERSHIP,
          "the node at %s grants no leases".formatted(old.get().seed()));
    }
    return find(Refused.Cause.FULL)
        .or(() -> find(Refused.Cause.NOT_READY))
        .<RuntimeException>map(each -> new RuntimeFailure.Unavailable(describe(each), RETRY_DELAY))
        .or(() ->
            find(Refused.Cause.INVALID).map(each -> new RuntimeFailure.Invalid(describe(each))))
        .orElseGet(() -> new RuntimeFailure.Unavailable(describeSilence(), RETRY_DELAY));
  }

  private Optional<Failure> find(Refused.Cause cause) {
    return failures.stream().filter(each -> each.cause().equals(Optional.of(cause))).findFirst();
  }

  private static String describe(Failure refusal) {
    return "the node at %s refuses this client: %s".formatted(refusal.seed(), refusal.reason());
  }

  private String describeSilence() {
    String seeds =
        Stream.concat(
                failures.stream().map(each -> "%s (%s)".formatted(each.seed(), each.reason())),
                open.stream().map(each -> each.address() + " (no answer)"))
            .limit(MAX_NAMED_SEEDS)
            .collect(Collectors.joining(", "));
    int more = failures.size() + open.size() - MAX_NAMED_SEEDS;
    return "no node answers at "
        + (seeds.isEmpty() ? "the seeds" : seeds)
        + (more > 0 ? " or at %s other seeds".formatted(more) : "")
        + (open.isEmpty() && failures.stream().map(Failure::reason).allMatch(NOT_LISTENING::equals)
            ? "; check that the node runs, and its address, which `cusinart up` and `cusinart node` print"
            : "; check the address (the node's own port, not that for Redis or HTTP), the firewall, and that the certificate is of that cluster");
  }
}
