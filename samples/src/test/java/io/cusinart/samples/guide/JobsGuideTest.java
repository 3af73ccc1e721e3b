package io.cusinart.samples.guide;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Outcome;
import io.cusinart.api.Shared;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.program.PerWorker;
import io.cusinart.samples.guide.ComputationsGuideTest.CountLines;
import io.cusinart.samples.guide.ComputationsGuideTest.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code of the guide to jobs. */
@Tag("cluster")
@Timeout(60)
final class JobsGuideTest {

  private static LocalCluster cluster;
  private static ExecutionEngine engine;

  @BeforeAll
  static void startCluster() {
    cluster = Cusinart.local(3);
    engine = cluster.engine();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  // tag::subscriber
  /** Sums the results. It requests one more after each, so at most eight tasks are in flight. */
  static final class Total implements Flow.Subscriber<Outcome<Long>> {

    final CompletableFuture<Long> sum = new CompletableFuture<>();
    private Flow.@Nullable Subscription subscription;
    private long soFar;

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
      given.request(8);
    }

    @Override
    public void onNext(Outcome<Long> outcome) {
      try {
        soFar += outcome.orThrow();
        requireNonNull(subscription).request(1);
      } catch (RuntimeException failure) {
        requireNonNull(subscription).cancel();
        sum.completeExceptionally(failure);
      }
    }

    @Override
    public void onError(Throwable failure) {
      sum.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      sum.complete(soFar);
    }
  }

  // end::subscriber

  @Test
  void aStreamCountsTheKnownLinesOfAllPages() {
    List<Page> pages = List.of(new Page(1, List.of("tea", "x")), new Page(2, List.of("tea")));
    Set<String> dictionary = Set.of("tea");
    // tag::share
    List<Long> known;
    try (Shared<Set<String>> words = engine.share(dictionary)) {
      known =
          engine.mapAll(
              (Page page, TaskContext task) ->
                  page.lines().stream().filter(words.get()::contains).count(),
              pages);
    }
    // end::share
    // tag::stream
    long total;
    JobOptions job = JobOptions.named("count tea").withProgressBar();
    try (var outcomes = engine.stream(new CountLines("tea"), pages, job)) {
      total = outcomes.mapToLong(InputOutcome::orThrow).sum();
    }
    // end::stream
    assertThat(known).containsExactly(1L, 1L);
    assertThat(total).isEqualTo(2);
  }

  @Test
  void eachWorkerLoadsTheDictionaryItself(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("words.txt"), "tea\n");
    List<String> words = List.of("tea", "x");

    // tag::per-worker
    PerWorker<Set<String>> dictionary = PerWorker.of(() -> Set.copyOf(Files.readAllLines(file)));
    List<Boolean> known =
        engine.mapAll(
            (String word, TaskContext task) -> dictionary.get(task).contains(word), words);
    // end::per-worker

    assertThat(known).containsExactly(true, false);
  }

  @Test
  void mapKeepsAsManyTasksOutAsAreAskedFor() throws Exception {
    List<Page> pages =
        IntStream.range(0, 100).mapToObj(i -> new Page(i, List.of("error", "x", "error"))).toList();
    // tag::map
    Total total = new Total();
    engine.map(new CountLines("error"), pages).subscribe(total);
    // end::map

    assertThat(total.sum.get()).isEqualTo(200);
  }

  @Test
  void aFailedInputFailsTheSumOfTheSubscriber() {
    Total total = new Total();
    engine
        .map((String text, TaskContext _) -> Long.valueOf(text), List.of("1", "n/a", "2"))
        .subscribe(total);

    assertThatThrownBy(total.sum::get).hasMessageContaining("n/a");
  }
}
