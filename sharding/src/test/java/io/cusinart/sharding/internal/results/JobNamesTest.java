package io.cusinart.sharding.internal.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the names that jobs store with their results, on a worker with the real store. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class JobNamesTest {

  private record FixedText(String text) implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer input, TaskContext task) {
      return text;
    }
  }

  /** A store that cannot tell which releases the workers have, like that of a plugin. */
  private record StoreWithoutNames(ResultStore real) implements ResultStore {
    @Override
    public CompletionStage<byte[]> putIfAbsent(String key, byte[] result, Duration timeToLive) {
      return real.putIfAbsent(key, result, timeToLive);
    }

    @Override
    public CompletionStage<Optional<byte[]>> find(String key) {
      return real.find(key);
    }
  }

  private final LocalCluster cluster = Cusinart.local(1);
  private final ExecutionEngine engine = cluster.engine();
  private final ResultStore store = cluster.service(ResultStore.class);

  @AfterAll
  void stop() {
    cluster.close();
  }

  static JobOptions keyed(JobOptions job, String prefix) {
    return job.withKeys((Integer input) -> prefix + input);
  }

  private String run(JobOptions job, String prefix, String text) {
    return engine.mapAll(new FixedText(text), List.of(0), keyed(job, prefix)).getFirst();
  }

  private byte[] stored(String key) {
    return Stages.join(store.find(key)).orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 600})
  void onlyAJobOfTheSameNameResumes(int count) {
    List<Integer> inputs = IntStream.range(0, count).boxed().toList();
    String prefix = count + "/";
    JobOptions thumbnails = keyed(JobOptions.named("thumbnails"), prefix);
    engine.mapAll(new FixedText("thumbnail"), inputs, thumbnails);

    JobOptions other = keyed(JobOptions.named("recognize"), prefix);
    try (var outcomes = engine.stream(new FixedText("text"), inputs, other)) {
      assertThat(outcomes.toList())
          .hasSize(count)
          .allSatisfy(each ->
              assertThatThrownBy(each::orThrow)
                  .isInstanceOf(RuntimeFailure.Invalid.class)
                  .hasMessageContaining(
                      "the job [recognize] has found a result of the job [thumbnails] under the key [%s%d]; give each job its own keys",
                      prefix, each.input()));
    }
    assertThat(engine.mapAll(new FixedText("again"), inputs, thumbnails)).containsOnly("thumbnail");
  }

  @Test
  void jobsAndTasksWithoutANameAreNotChecked() {
    run(JobOptions.named("größe"), "named/", "first");
    run(JobOptions.DEFAULT, "unnamed/", "first");
    Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("named/0"));

    assertThat(run(JobOptions.named("größe"), "named/", "second")).isEqualTo("first");
    assertThat(run(JobOptions.DEFAULT, "named/", "second")).isEqualTo("first");
    assertThat(engine.submit(new FixedText("second"), 0, once).join()).isEqualTo("first");
    assertThat(run(JobOptions.named("other"), "unnamed/", "second")).isEqualTo("first");
  }

  @Test
  void nestedTasksDoNotInheritTheName() {
    DistributedComputation<Integer, String> outer =
        (input, task) -> {
          Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("inner"));
          return task.engine().submit(new FixedText("common"), input, once).join();
        };
    for (String name : List.of("one", "two")) {
      assertThat(engine.mapAll(outer, List.of(0), keyed(JobOptions.named(name), name)))
          .containsExactly("common");
    }
  }

  @Test
  void jobThatLosesTheRaceForAKeyGetsNoResultOfTheWinner() {
    // A nested task with the key of its parent runs at once, and stores its result first.
    DistributedComputation<Integer, String> outer =
        (input, task) -> {
          JobOptions inner = JobOptions.named("winner").withKeys((Integer each) -> "race/" + each);
          task.engine().mapAll(new FixedText("text"), List.of(input), inner);
          return "text";
        };

    assertThatThrownBy(
            () -> engine.mapAll(outer, List.of(0), keyed(JobOptions.named("loser"), "race/")))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("the job [loser] has found a result of the job [winner]");
  }

  @Test
  void nameDoesNotCountTowardsTheSizeOfAResult() {
    JobOptions job = keyed(JobOptions.named("n".repeat(100)), "large/");

    assertThat(engine.mapAll((size, _) -> new byte[size], List.of((1 << 20) - 20), job)).hasSize(1);
  }

  @Test
  void resultKeepsTheFormatOfEarlierReleasesUnlessTheStoreAcceptsNames() {
    var worker = cluster.nodes().getFirst().services();
    var _ = worker.provide(ResultStore.class, new StoreWithoutNames(store));
    try {
      run(JobOptions.named("job"), "mixed/", "text");
    } finally {
      var _ = worker.provide(ResultStore.class, store);
    }

    assertThat(worker.objects().decode(stored("mixed/0"))).isEqualTo("text");
  }
}
