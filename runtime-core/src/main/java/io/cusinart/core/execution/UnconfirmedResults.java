package io.cusinart.core.execution;

import io.cusinart.api.Stages;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Flaw;
import io.cusinart.core.protocol.Reply.Results;
import io.cusinart.core.protocol.Reply.Timing;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.BatchEncoder;
import io.cusinart.core.serialization.Payload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends the results of a {@link PipelinedBatch} in their order, when a store has confirmed or
 * replaced them. That needs no help from the batch's thread, which may be running a slow element.
 * Thread-safe.
 */
final class UnconfirmedResults {

  private final TaskAttempt attempt;

  // Guarded by this object.
  private final NavigableMap<Integer, CompletableFuture<Optional<Supplier<Object>>>> verdicts =
      new TreeMap<>();
  private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

  UnconfirmedResults(TaskAttempt attempt) {
    this.attempt = attempt;
  }

  synchronized void add(int position, CompletableFuture<Optional<Supplier<Object>>> verdict) {
    verdicts.put(position, verdict);
  }

  /** Sends results now or later. */
  void send(Reply.Partial reply) {
    long startNanos = System.nanoTime();
    var own = new CompletableFuture<Void>();
    CompletableFuture<Void> earlier = append(own);
    var _ =
        confirm(reply.results(), earlier)
            .thenAccept(parts -> tell(parts, addWait(reply.timing(), startNanos)))
            .whenComplete((_, _) -> own.complete(null));
  }

  /** Waits until all results were sent, except for those in the reply that it returns. */
  Reply finish(Reply last) {
    long startNanos = System.nanoTime();
    CompletableFuture<Void> earlier = append(CompletableFuture.completedFuture(null));
    if (!(last instanceof Reply.Finished finished)) {
      Stages.join(earlier);
      return last;
    }
    List<Results> parts = Stages.join(confirm(finished.results(), earlier));
    Timing timing = addWait(finished.timing(), startNanos);
    tell(parts.subList(0, parts.size() - 1), timing);
    return new Reply.Finished(finished.key(), parts.getLast(), timing, null);
  }

  /** Returns the stage of the previous reply. */
  private synchronized CompletableFuture<Void> append(CompletableFuture<Void> next) {
    CompletableFuture<Void> earlier = sent;
    sent = next;
    return earlier;
  }

  private static Timing addWait(Timing timing, long startNanos) {
    long queuedNanos = timing.queuedNanos() + System.nanoTime() - startNanos;
    return new Timing(queuedNanos, timing.ranNanos(), timing.cpuNanos(), timing.waitedNanos());
  }

  private void tell(List<Results> parts, Timing timing) {
    parts.forEach(part -> attempt.tell(new Reply.Partial(attempt.task().key(), part, timing)));
  }

  /** Completes with what is to be sent for these results, after an earlier stage. */
  private CompletableFuture<List<Results>> confirm(Results results, CompletableFuture<Void> after) {
    var awaited = takeVerdicts(results);
    var all = CompletableFuture.allOf(awaited.values().toArray(CompletableFuture<?>[]::new));
    return after.thenCombine(
        all,
        (_, _) -> {
          var replacements = new TreeMap<Integer, Supplier<Object>>();
          awaited.forEach((position, verdict) ->
              verdict.resultNow().ifPresent(each -> replacements.put(position, each)));
          return replacements.isEmpty() ? List.of(results) : replace(results, replacements);
        });
  }

  private synchronized Map<Integer, CompletableFuture<Optional<Supplier<Object>>>> takeVerdicts(
      Results results) {
    var view = verdicts.subMap(results.first(), results.first() + results.count());
    var taken = Map.copyOf(view);
    view.clear();
    return taken;
  }

  /** Returns a part for each element, because the replacements may be of any size. */
  private List<Results> replace(Results results, Map<Integer, Supplier<Object>> replacements) {
    int[] failed = BatchDecoder.findEmpty(results.values());
    var parts = new ArrayList<Results>();
    for (int index = 0; index < results.count(); index++) {
      int position = results.first() + index;
      Supplier<Object> replacement = replacements.get(position);
      int flaw = Arrays.binarySearch(failed, index);
      parts.add(
          replacement != null
              ? BodyThreads.as(attempt, () -> encode(position, replacement))
              : new Results(
                  position,
                  1,
                  BatchDecoder.select(results.values(), new int[] {index}),
                  flaw < 0 ? List.of() : List.of(results.flaws().get(flaw)),
                  results.reused().contains(position) ? List.of(position) : List.of()));
    }
    return parts;
  }

  private Results encode(int position, Supplier<Object> replacement) {
    try (BatchEncoder values = attempt.body().codec().writer()) {
      Object result = replacement.get();
      values.add(ReusedResult.unwrap(result));
      List<Integer> reused = result instanceof ReusedResult ? List.of(position) : List.of();
      return new Results(position, 1, values.take(), List.of(), reused);
    } catch (Throwable thrown) { // from a user's constructor or accessor, or a plugin's store
      List<Flaw> flaws = List.of(ThrowableFormatter.of(thrown));
      return new Results(position, 1, BatchEncoder.ofOne(Payload.EMPTY), flaws);
    }
  }
}
