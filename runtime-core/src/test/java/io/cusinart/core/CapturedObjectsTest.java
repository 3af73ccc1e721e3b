package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.acme.Captured.Scratch;
import com.acme.Captured.Table;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.SharedResult;
import io.cusinart.core.settings.NodeSettings;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that one input at a time uses what a job has captured. */
@Tag("cluster")
@Timeout(120)
// The nodes are started before all tests, which NullAway does not recognize.
@SuppressWarnings("NullAway.Init")
final class CapturedObjectsTest {

  private static final int AT_ONCE = 8;
  private static final Phaser MEETING = new Phaser(AT_ONCE);
  private static final CountDownLatch WARNED = new CountDownLatch(1);
  private static final Queue<WeakReference<Object>> SEEN = new ConcurrentLinkedQueue<>();

  private static LocalCluster cluster;
  private static Cusinart client;

  @RegisterExtension
  final LogRecorder warnings = new LogRecorder("io.cusinart.core.node.programs.ReceivedWarnings");

  private final ExecutionEngine engine = client.engine();

  @BeforeAll
  static void startNodes() {
    cluster =
        LocalCluster.start(
            1,
            NodeSettings.defaults().withCluster("captured"),
            TestBuild.withCode("shipping = on"));
    client = Cusinart.connect(cluster.nodes().getFirst().self().address());
  }

  @AfterAll
  static void stopNodes() {
    client.close();
    cluster.close();
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  /** Returns when {@link #AT_ONCE} tasks have called it. */
  private static void meet() {
    try {
      MEETING.awaitAdvanceInterruptibly(MEETING.arrive(), 1, TimeUnit.MINUTES);
    } catch (InterruptedException | TimeoutException failed) {
      throw new IllegalStateException(failed);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4_000, 100_000})
  void inputsThatRunAtOnceHaveTheirOwnCopies(int size) {
    var scratch = new Scratch(size);
    DistributedComputation<Integer, Boolean> job =
        DistributedComputation.blocking((_, _) -> scratch.use(CapturedObjectsTest::meet));

    assertThat(engine.mapAll(job, numbers(AT_ONCE))).containsOnly(true);
    for (SharedResult<Boolean> each : engine.mapShared(job, numbers(AT_ONCE), JobOptions.DEFAULT)) {
      try (each) {
        assertThat(each.get()).isTrue();
      }
    }
    assertThat(warnings.lines()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4_000})
  void copyThatAnExceptionHasLeftServesNoFurtherInput(int size) {
    var scratch = new Scratch(size);
    DistributedComputation<Integer, Boolean> job =
        (n, _) -> scratch.use(() -> assertThat(n % 50).isNotZero());

    try (var outcomes = engine.stream(job, numbers(5_000))) {
      assertThat(outcomes.map(each -> each.outcome()).filter(Outcome.Completed.class::isInstance))
          .hasSize(4_900)
          .allMatch(Outcome::orThrow);
    }
  }

  @Test
  void copyOfACancelledTaskServesNoFurtherInput() {
    var progress = new int[4_000];
    DistributedComputation<Integer, Integer> job =
        (n, task) -> {
          int before = progress[0]++;
          if (n == 0) {
            while (!task.cancelled()) {
              Thread.onSpinWait();
            }
            return -1;
          }
          progress[0]--;
          return before;
        };
    var limited = Options.DEFAULT.withTimeout(Duration.ofSeconds(2));
    var outcomes = new OneByOne<Integer>();

    engine.map(job, numbers(4), limited).subscribe(outcomes);

    assertThat(
            outcomes.all.join().stream()
                .filter(Outcome.Completed.class::isInstance)
                .map(Outcome::orThrow))
        .contains(0)
        .doesNotContain(1);
  }

  /** Requests each outcome after the previous one, so that the inputs run in turn. */
  private static final class OneByOne<O> implements Flow.Subscriber<Outcome<O>> {
    final CompletableFuture<List<Outcome<O>>> all = new CompletableFuture<>();
    private final List<Outcome<O>> received = new ArrayList<>();
    private Runnable requestNext = () -> {};

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      requestNext = () -> subscription.request(1);
      requestNext.run();
    }

    @Override
    public void onNext(Outcome<O> outcome) {
      received.add(outcome);
      requestNext.run();
    }

    @Override
    public void onError(Throwable thrown) {
      all.completeExceptionally(thrown);
    }

    @Override
    public void onComplete() {
      all.complete(received);
    }
  }

  private List<Integer> identitiesOf(DistributedComputation<Integer, Object> part) {
    return engine
        .mapAll(
            DistributedComputation.<Integer, Integer>blocking((n, task) -> {
              meet();
              return System.identityHashCode(part.execute(n, task));
            }),
            numbers(AT_ONCE))
        .stream()
        .distinct()
        .toList();
  }

  @Test
  void immutableTablesAndSharedValuesAreNotCopied() {
    Map<Integer, String> table =
        numbers(10_000).stream()
            .collect(Collectors.toUnmodifiableMap(Function.identity(), String::valueOf));
    var scratch = new Scratch(10);

    assertThat(identitiesOf((_, _) -> table)).hasSize(1);
    assertThat(identitiesOf((_, _) -> scratch.use(() -> {}) ? table : scratch)).hasSize(1);
    assertThat(identitiesOf((_, _) -> table.isEmpty() ? table : scratch)).hasSize(AT_ONCE);
    var large = new Scratch(4_000);
    try (var shared = engine.share(new int[1])) {
      assertThat(identitiesOf((_, _) -> large.use(() -> {}) ? shared.get() : large)).hasSize(1);
    }
  }

  @Test
  void tasksThatWaitForACopyCauseOneWarningAndLetNestedTasksRun() {
    var table = new Table();
    DistributedComputation<Integer, Boolean> job =
        (n, task) -> {
          WARNED.await();
          return table.isLoaded() && task.engine().submit((m, _) -> m, n).join().equals(n);
        };

    var results =
        CompletableFuture.supplyAsync(
            () -> engine.mapAll(DistributedComputation.blocking(job), numbers(20)));
    try {
      await("the warning").atMost(Duration.ofMinutes(1)).until(() -> !warnings.lines().isEmpty());
    } finally {
      WARNED.countDown();
    }

    assertThat(results.join()).containsOnly(true);
    assertThat(engine.mapAll(job, numbers(300))).containsOnly(true);
    assertThat(warnings.lines())
        .singleElement()
        .asString()
        .contains("CapturedObjectsTest", "ExecutionEngine.share");
  }

  @Test
  void copiesEndWithTheirJob() {
    var scratch = new Scratch(4_000);

    engine.mapAll((_, _) -> SEEN.add(new WeakReference<>(scratch)), numbers(100));

    await("the copies to be collected")
        .until(() -> {
          System.gc();
          return SEEN.stream().allMatch(each -> each.refersTo(null));
        });
  }
}
