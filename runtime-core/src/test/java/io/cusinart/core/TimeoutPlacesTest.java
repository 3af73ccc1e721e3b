package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.operator.debug.TaskSummary;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what a task that times out tells of the place where it was. */
@Tag("cluster")
@Timeout(180)
final class TimeoutPlacesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int HANGING = 1_217;
  private static final AtomicInteger HANGS = new AtomicInteger();
  private static volatile CompletableFuture<Integer> release = new CompletableFuture<>();

  @RegisterExtension
  final LogRecorder log = new LogRecorder("io.cusinart.core.node.programs.ReceivedWarnings");

  private final LocalCluster cluster = LocalCluster.start(1, NodeSettings.defaults());
  private final Cusinart node = cluster.nodes().getFirst();

  record Lookup(boolean interruptible) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer id, TaskContext task) throws InterruptedException {
      return id == HANGING ? awaitReply() : id;
    }

    private int awaitReply() throws InterruptedException {
      HANGS.incrementAndGet();
      if (interruptible) {
        new CountDownLatch(1).await();
      }
      return release.join();
    }
  }

  record Parent() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer id, TaskContext task) {
      return task.engine().submit(new Lookup(true), id).join();
    }
  }

  @AfterEach
  void stopCluster() {
    release.complete(0);
    release = new CompletableFuture<>();
    cluster.close();
  }

  /** Doubles the timeout until the input hangs before it, which takes longer on a busy machine. */
  private static <T> T withTimeout(Function<Options, T> call) {
    for (long millis = 1_000; ; millis *= 2) {
      int before = HANGS.get();
      T result = call.apply(Options.DEFAULT.withTimeout(Duration.ofMillis(millis)));
      if (HANGS.get() > before) {
        return result;
      }
    }
  }

  private Outcome<Integer> timeOut(DistributedComputation<Integer, Integer> lookup) {
    return withTimeout(options ->
        node.engine().submit(lookup, HANGING, options).outcome().toCompletableFuture().join());
  }

  private List<TaskSummary> recorded() {
    try (var worker = OperatorClient.of(node.self().address(), NodeSettings.defaults())) {
      String reply = worker.query(ReplayCommands.SERVICE, ReplayCommands.LIST, "{}", PATIENCE);
      return List.of(CommandJson.read(reply, TaskSummary[].class));
    }
  }

  @Test
  void theHangingInputOfAJobIsNamedWithItsLineAndIsKept() {
    List<Integer> inputs = IntStream.range(0, 2_000).boxed().toList();
    InputOutcome<Integer, Integer> hung =
        withTimeout(options -> {
          try (var outcomes = node.engine().stream(new Lookup(true), inputs, options)) {
            return outcomes.filter(each -> each.index() == HANGING).toList().getFirst();
          }
        });

    assertThatThrownBy(hung::orThrow)
        .hasMessageContainingAll("; it was at ", "Lookup.awaitReply(", "(input at index 1217)");
    assertThat(hung.outcome().receipt().attempts().getLast().ran()).isPositive();
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(recorded())
                .filteredOn(each -> each.task().equals(hung.outcome().receipt().task().toString()))
                .singleElement()
                .satisfies(each -> assertThat(each.stack()).contains("Lookup.awaitReply(")));
  }

  @Test
  void aBodyThatIgnoresItsInterruptIsNamedToo() {
    assertThatThrownBy(timeOut(new Lookup(false))::orThrow)
        .isInstanceOfAny(CancellationException.class, RuntimeFailure.Indeterminate.class)
        .hasMessageContainingAll("; it was at ", "Lookup.awaitReply(");
  }

  @Test
  void theNestedTaskThatATaskWaitsForIsKeptAndWarnedOf() {
    var _ = timeOut(new Parent());

    await()
        .atMost(PATIENCE)
        .until(() -> recorded().stream().anyMatch(each -> each.stack().contains("awaitReply(")));
    assertThat(log.lines()).anyMatch(line -> line.matches(".* timed out at .*awaitReply.*"));
  }

  @Test
  void aProgramThatTimesOutAgainAndAgainGetsOneWarning() {
    IntStream.range(0, 3).forEach(_ -> timeOut(new Lookup(true)));

    await().atMost(PATIENCE).until(() -> recorded().size() >= 3);
    assertThat(log.lines()).filteredOn(line -> line.contains("timed out")).hasSize(1);
  }

  @Test
  void aTaskThatItsCallerCancelsIsNeitherKeptNorWarnedOf() {
    int before = HANGS.get();
    TaskHandle<Integer> task = node.engine().submit(new Lookup(true), HANGING);
    await().atMost(PATIENCE).until(() -> HANGS.get() > before);
    var _ = task.cancel();

    assertThatThrownBy(task::join).hasMessageNotContaining("was at");
    assertThat(recorded()).isEmpty();
    assertThat(log.lines()).noneMatch(line -> line.contains("timed out"));
  }
}
