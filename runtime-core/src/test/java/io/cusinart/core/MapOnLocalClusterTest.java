package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code map} on three real nodes in this JVM, with tasks on channels and on Artery. */
@Tag("cluster")
@Timeout(60)
@ParameterizedClass(name = "cusinart.transport.enabled = {0}")
@ValueSource(booleans = {true, false})
final class MapOnLocalClusterTest {

  /** JUnit passes the argument to {@link #startCluster} only if it is also stored in a field. */
  @Parameter boolean transport;

  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private static ExecutionEngine engine;

  @BeforeParameterizedClassInvocation
  static void startCluster(boolean transport) {
    cluster = LocalCluster.start(3, LocalClusterTest.settings(transport));
    engine = cluster.engine();
  }

  @AfterParameterizedClassInvocation
  static void stopCluster() {
    cluster.close();
  }

  @Test
  void mapPublishesOneOutcomePerInputOnDemand() throws Exception {
    var results = new CompletableFuture<List<Integer>>();
    engine
        .map((Integer i, TaskContext c) -> i * i, IntStream.range(0, 1_000).boxed().toList())
        .subscribe(new Collector(results, 16));

    assertThat(results.get(30, TimeUnit.SECONDS))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 1_000).map(i -> i * i).boxed().toList());
  }

  /** Enough tasks for most of them to be sent in batches. */
  @Test
  void hundredThousandShortTasksReturnOneResultEach() throws Exception {
    var results = new CompletableFuture<List<Integer>>();
    List<Integer> inputs = IntStream.range(0, 100_000).boxed().toList();
    engine
        .map((Integer i, TaskContext c) -> i + 1, inputs)
        .subscribe(new Collector(results, 20_000));

    assertThat(results.get(50, TimeUnit.SECONDS).stream().sorted().toList())
        .isEqualTo(IntStream.rangeClosed(1, 100_000).boxed().toList());
  }

  @Test
  void mapFailsIfItsInputsThrow() {
    var results = new CompletableFuture<List<Integer>>();
    Iterable<Integer> broken =
        () -> {
          throw new IllegalStateException("no inputs");
        };
    engine.map((Integer i, TaskContext c) -> i, broken).subscribe(new Collector(results, 16));

    assertThatThrownBy(() -> results.get(30, TimeUnit.SECONDS))
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasRootCauseMessage("no inputs");
  }

  @Test
  void mapFailsIfAnInputCannotBeEncoded() {
    var results = new CompletableFuture<List<Integer>>();
    engine
        .map((Object o, TaskContext c) -> 1, List.of("x", new LocalClusterTest.NotShippable()))
        .subscribe(new Collector(results, 16));

    assertThatThrownBy(() -> results.get(30, TimeUnit.SECONDS))
        .hasCauseInstanceOf(RuntimeFailure.Invalid.class);
  }

  /** Collects results and requests them in groups. */
  private static final class Collector implements Flow.Subscriber<Outcome<Integer>> {
    private final List<Integer> values = new ArrayList<>();
    private final CompletableFuture<List<Integer>> results;
    private final int batch;
    private Flow.@Nullable Subscription subscription;
    private int pending;

    Collector(CompletableFuture<List<Integer>> results, int batch) {
      this.results = results;
      this.batch = batch;
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
      subscription = newSubscription;
      pending = batch;
      newSubscription.request(batch);
    }

    @Override
    public void onNext(Outcome<Integer> outcome) {
      values.add(outcome.orThrow());
      pending--;
      assertThat(pending).isNotNegative();
      if (pending == 0) {
        pending = batch;
        Objects.requireNonNull(subscription).request(batch);
      }
    }

    @Override
    public void onError(Throwable failure) {
      results.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      results.complete(values);
    }
  }
}
