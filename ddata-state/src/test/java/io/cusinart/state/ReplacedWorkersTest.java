package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.state.PNCounter;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeControl;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.internal.handles.Counter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests embedded workers that are replaced as in a rolling deployment. */
@Tag("cluster")
@Timeout(600)
@Tag("slow")
final class ReplacedWorkersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int COUNTERS = 2_000;

  // Slightly more than the memory of a counter, and of each of its counts.
  private static final int KEY_BYTES = 200;
  private static final int COUNT_BYTES = 150;

  private final Deque<Cusinart> workers = new ArrayDeque<>();
  private final Map<Cusinart, Gauges> gauges = new HashMap<>();

  private record Gauges(Map<String, DoubleSupplier> values) implements Metrics {
    @Override
    public Counter counter(String name, String help, String... labels) {
      return _ -> {};
    }

    @Override
    public Timer timer(String name, String help, String... labels) {
      return _ -> {};
    }

    @Override
    public Registration gauge(String name, String help, DoubleSupplier value, String... labels) {
      values.put(name, value);
      return () -> {};
    }
  }

  @AfterEach
  void stop() {
    workers.forEach(Cusinart::close);
  }

  private void startWorker() {
    startWorker(NodeSettings.defaults());
  }

  private void startWorker(NodeSettings base) {
    NodeSettings settings = base.withName("shop-" + gauges.size()).withPort(0);
    var own = new Gauges(new ConcurrentHashMap<>());
    Cusinart node =
        Cusinart.start(
            workers.isEmpty()
                ? settings
                : settings.withSeeds(List.of(workers.getLast().self().address())),
            Extensions.NONE,
            NodeHooks.NONE.withMetrics(own));
    workers.add(node);
    gauges.put(node, own);
    await()
        .atMost(TIMEOUT)
        .until(() -> node.healthIssues().stream().noneMatch(HealthIssue::blocking));
  }

  private double gauge(String name) {
    return Objects.requireNonNull(gauges.get(workers.getLast()))
        .values()
        .getOrDefault("cusinart_state_" + name, () -> 0)
        .getAsDouble();
  }

  private double entryBytes() {
    return gauge("bytes") - gauge("context_bytes");
  }

  private Stream<PNCounter> counters() {
    StateManager state = workers.getLast().services().service(StateManager.class);
    return IntStream.range(0, COUNTERS).mapToObj(i -> state.pnCounter("visits/" + i));
  }

  private void count() {
    counters().forEach(each -> each.blocking().increment());
  }

  private void replaceWorker() {
    startWorker();
    assertThat(gauge("names")).as("when the new worker is ready").isEqualTo(COUNTERS);
    workers.remove().close();
    count();
  }

  private void checkReplacements(int size, int replacements) {
    for (int i = 0; i < size; i++) {
      startWorker();
      count();
    }
    IntStream.range(0, replacements).forEach(_ -> replaceWorker());

    assertThat(counters()).allMatch(each -> each.blocking().get() == size + replacements);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(entryBytes() / COUNTERS).isLessThan(KEY_BYTES + COUNT_BYTES * (size + 1)));
    counters().forEach(each -> each.blocking().delete());
    await().atMost(TIMEOUT).until(() -> entryBytes() == 0);
    assertThat(gauge("bytes") / (size + replacements))
        .as("what a run leaves")
        .isBetween(30e3, 50e3);
  }

  @Test
  @Tag("slow")
  void onlyWorkerIsReplacedWithoutLossOrGarbage() {
    checkReplacements(1, 2);
  }

  @Test
  @Tag("long")
  void sixteenReplacementsLeaveOneMoreCountInEachCounter() {
    checkReplacements(3, 16);
  }

  @Test
  @Tag("long")
  void drainedWorkerPassesItsCountsAndMayReturnWithItsDisk(@TempDir Path data) {
    NodeSettings withDisk = NodeSettings.defaults().withData(data.toString());
    startWorker(withDisk);
    count();
    startWorker();
    Cusinart drained = workers.remove();
    assertThat(drained.services().service(NodeControl.class).handOver()).isEmpty();
    drained.close();

    try (Cusinart returned =
        Cusinart.start(
            withDisk
                .withName("shop-0")
                .withPort(0)
                .withSeeds(List.of(workers.getLast().self().address())))) {
      PNCounter first = returned.services().service(StateManager.class).pnCounter("visits/0");
      await().atMost(TIMEOUT).until(() -> first.blocking().get() == 1);
      counters().forEach(each -> each.blocking().delete());
      await().atMost(TIMEOUT).until(() -> entryBytes() == 0);
    }
  }

  @Test
  @Tag("long")
  void workerThatDoesNotReceiveTheStateIsReportedUntilItDoes() {
    startWorker();
    startWorker();
    Cusinart writer = workers.getFirst();
    Supplier<Stream<HealthIssue>> issues =
        () -> writer.healthIssues().stream().filter(each -> each.check().equals("replication"));

    ReplicatedState.start(writer).pnCounter("visits").blocking().increment();
    await()
        .atMost(TIMEOUT)
        .until(() ->
            issues.get().anyMatch(each -> !each.blocking() && each.text().contains("shop-1")));

    ReplicatedState reader = ReplicatedState.start(workers.getLast());
    await().atMost(TIMEOUT).until(() -> issues.get().findAny().isEmpty());
    assertThat(reader.pnCounter("visits").blocking().get()).isOne();
  }
}
