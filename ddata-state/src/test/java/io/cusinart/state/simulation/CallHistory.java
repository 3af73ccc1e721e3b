package io.cusinart.state.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.PeerClient;
import io.cusinart.testkit.services.SimulatedCluster;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Records the calls of a scenario, and checks each read when it ends. Not thread-safe. */
final class CallHistory {
  /** An element of a collection, or a name of another kind. */
  record Element(StateKind kind, String name, int key) {}

  /** Finds the reason why an element cannot be as in the result of a read. */
  interface Refutation<T> {
    Optional<String> find(T result, Element element, ReadCheck check);
  }

  private final SimulatedCluster cluster;
  private final Guarantees guarantees;
  private final List<RecordedWrite> writes = new ArrayList<>();
  private final Map<Element, List<RecordedWrite>> byElement = new HashMap<>();

  private record PendingCall(WorkerRun run, CompletableFuture<?> checked) {}

  private final List<PendingCall> pending = new ArrayList<>();
  private long fingerprint;
  private int reads;
  private int failures;
  private int awaitedTokens;

  CallHistory(SimulatedCluster cluster, Guarantees guarantees) {
    this.cluster = cluster;
    this.guarantees = guarantees;
  }

  private long now() {
    return cluster.now().toMillis();
  }

  List<RecordedWrite> writesTo(Element element) {
    return byElement.computeIfAbsent(element, _ -> new ArrayList<>());
  }

  private BitSet numbersOf(List<Element> elements) {
    var numbers = new BitSet();
    elements.forEach(element -> writesTo(element).forEach(each -> numbers.set(each.number)));
    return numbers;
  }

  RecordedWrite newWrite(WorkerRun run, Consistency level, boolean removal, long timeToLive) {
    writes.add(new RecordedWrite(writes.size(), run, level, removal, now(), timeToLive));
    return writes.getLast();
  }

  /** Records the call that has just begun a write to some elements. Completes when it has ended. */
  CompletionStage<?> write(RecordedWrite write, List<Element> elements, CompletionStage<?> call) {
    return write(write, write.removal ? write.level : Consistency.local(), elements, call);
  }

  /** Records a write that first reads at another level than its own. */
  CompletionStage<?> write(
      RecordedWrite write, Consistency readLevel, List<Element> elements, CompletionStage<?> call) {
    Supplier<Knowledge> known = guarantees.beginRead(write.run, readLevel);
    elements.forEach(each -> writesTo(each).add(write));
    return follow(
        write.run,
        call.whenComplete((_, failed) -> {
          write.end = now();
          write.refused =
              failed != null && PeerClient.causeOf(failed) instanceof RuntimeFailure.Unavailable;
        }),
        _ -> guarantees.onWritten(write, known.get().about(numbersOf(elements)).seen()));
  }

  /** Records the call that has just begun to read some elements. */
  <T> void read(
      WorkerRun run,
      Consistency level,
      List<Element> elements,
      CompletionStage<T> call,
      Refutation<T> refutation) {
    long start = now();
    Supplier<Knowledge> required = guarantees.beginRead(run, level);
    var _ =
        follow(
            run,
            call,
            result -> {
              Knowledge known = required.get();
              for (Element each : elements) {
                Optional<String> fault =
                    refutation.find(
                        result, each, new ReadCheck(writesTo(each), known, start, now()));
                if (fault.isPresent()) {
                  throw new AssertionError(
                      "%s has read %s at %s from %s to %s ms: %s%n%s"
                          .formatted(
                              run,
                              each,
                              level,
                              start,
                              now(),
                              fault.get(),
                              writesTo(each).stream()
                                  .map(Object::toString)
                                  .collect(Collectors.joining("\n"))));
                }
              }
              run.known.add(known.about(numbersOf(elements)));
              fingerprint += Objects.hashCode(result);
              reads++;
            });
  }

  /**
   * Passes the token of a write that has ended to a worker, as a task does. The reader must then
   * have the write, unless it reports a miss, which counts as a failed call.
   */
  void passToken(RecordedWrite write, WorkerRun reader, Runnable read) {
    StateToken token = write.run.session.writes();
    // A token leaves out what all members have. A new member fetches that when it starts.
    boolean covered = reader.established || !token.equals(StateToken.NONE);
    long misses = reader.misses.sum();
    CompletableFuture<Void> visible = reader.session.catchUp(token);
    awaitedTokens += visible.isDone() ? 0 : 1;
    var _ =
        follow(
            reader,
            visible,
            _ -> {
              if (reader.misses.sum() > misses) {
                failures++;
              } else if (covered && !reader.ended) {
                reader.known.add(write.effect);
                read.run();
              }
            });
  }

  private <T> CompletionStage<?> follow(
      WorkerRun run, CompletionStage<T> call, Consumer<T> onSuccess) {
    CompletableFuture<Boolean> checked =
        call.handle(
                (result, failed) -> {
                  fingerprint = 31 * fingerprint + cluster.now().toNanos();
                  if (failed == null) {
                    onSuccess.accept(result);
                  } else {
                    failures++;
                    assertThat(PeerClient.causeOf(failed))
                        .isInstanceOfAny(
                            RuntimeFailure.Unavailable.class, RuntimeFailure.Indeterminate.class);
                  }
                  return true;
                })
            .toCompletableFuture();
    pending.add(new PendingCall(run, checked));
    return checked;
  }

  /** Throws the first fault that a call has shown. */
  void throwIfFaulty() {
    pending.stream()
        .map(PendingCall::checked)
        .filter(CompletableFuture::isDone)
        .forEach(each -> Stages.join(each));
    pending.removeIf(each -> each.checked().isDone());
  }

  /** Tests if all calls have ended, except those whose worker has. */
  boolean isIdle() {
    throwIfFaulty();
    return pending.stream().allMatch(each -> each.run().ended);
  }

  /** Records that the unfinished writes of the workers that have gone can no longer take effect. */
  void onConverged() {
    writes.forEach(each -> each.end = Math.min(each.end, now()));
  }

  /** Returns a hash of the times and results of all calls. */
  long fingerprint() {
    return fingerprint;
  }

  int reads() {
    return reads;
  }

  int awaitedTokens() {
    return awaitedTokens;
  }

  int failures() {
    return failures;
  }
}
