package io.cusinart.samples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Shared;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.program.PerWorker;
import io.cusinart.samples.guide.GuideTest.CountLines;
import io.cusinart.samples.guide.GuideTest.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code of the guide to jobs. */
@Tag("cluster")
@Timeout(60)
final class JobsGuideTest {

  private final LocalCluster cluster = Cusinart.local(3);
  private final ExecutionEngine engine = cluster.engine();

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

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
      total = outcomes.filter(InputOutcome::isCompleted).mapToLong(InputOutcome::orThrow).sum();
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
}
