package io.cusinart.benchmarks.peers;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateManager;
import io.cusinart.benchmarks.harness.CpuReading;
import io.cusinart.benchmarks.harness.DriverMessage;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.Metric;
import io.cusinart.benchmarks.harness.PeerMain;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The driver that measures replicated state as it grows and ages. It has the arguments of the
 * driver of {@link PeerMain}. Single use; not thread-safe.
 */
public final class StateGrowthMain {

  private static final int CALLS = 5_000;
  private static final int NEW_COUNTERS = 100_000;
  private static final int LASTING_COUNTERS = 2_000;
  private static final int REPLACEMENTS = 16;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The time after the last call in which its replication still counts. */
  private static final Duration REPLICATION = Duration.ofMillis(500);

  private final Cusinart client;
  private final List<Long> pids = new ArrayList<>(List.of(ProcessHandle.current().pid()));

  private StateGrowthMain(Cusinart client, String members) {
    this.client = client;
    Stream.of(members.split(",", -1)).map(Long::valueOf).forEach(pids::add);
  }

  /** Prints the messages of a driver. */
  public static void main(String[] args) throws IOException, InterruptedException {
    PeerMain.exitWithParent();
    send(new DriverMessage.Version(new CusinartPeer().version()));
    MemberAddress address = PeerMain.parseAddress(0, args[1], args[2]);
    try (var client = Cusinart.connect(CusinartPeer.settings(address, Map.of()).withPort(0))) {
      var run = new StateGrowthMain(client, args[6]);
      run.measureSizes();
      run.measureNewCounters();
    }
    measureReplacements();
    send(new DriverMessage.Over());
  }

  private static void send(DriverMessage message) {
    System.out.println(message.line());
  }

  private static void report(Metric metric, double value, double base, String unit) {
    send(
        new DriverMessage.Note(
            String.format(
                Locale.ROOT,
                "%s: %,.0f over %,.0f %s",
                metric.title().strip(),
                value,
                base,
                unit)));
    send(new DriverMessage.Figure(metric, value / base));
  }

  private record Cost(double micros, double bytes) {}

  private void measureSizes() throws IOException, InterruptedException {
    // Two passes warm the JVMs up. Any later compilation counts against the larger size.
    costsAt(10_000);
    costsAt(10_000);
    List<Cost> large = costsAt(100_000);
    List<Cost> small = costsAt(10_000);
    report(Metric.GROWTH_ADD_CPU, large.getFirst().micros(), small.getFirst().micros(), "µs");
    report(Metric.GROWTH_ADD_BYTES, large.getFirst().bytes(), small.getFirst().bytes(), "bytes");
    report(Metric.GROWTH_GET_CPU, large.getLast().micros(), small.getLast().micros(), "µs");
    report(Metric.GROWTH_GET_BYTES, large.getLast().bytes(), small.getLast().bytes(), "bytes");
  }

  /** Returns the costs of an add and of a get, and leaves the state empty. */
  private List<Cost> costsAt(int size) throws IOException, InterruptedException {
    StateManager state = client.services().service(StateManager.class);
    Consistency all = Consistency.all(TIMEOUT);
    ORSet<String> set = state.orSet("set");
    ORMap<String, Integer> map = state.orMap("map");
    Map<String, Integer> content =
        IntStream.range(0, size).boxed().collect(Collectors.toMap(i -> "key-" + i, i -> i));
    set.at(all).blocking().update(_ -> content.keySet());
    Cost add = costOf(i -> set.blocking().add("new-" + i));
    set.at(all).blocking().delete();
    map.at(all).blocking().update(_ -> content);
    Cost get =
        costOf(i -> {
          var _ = map.blocking().get("key-" + i * (size / CALLS)).orElseThrow();
        });
    map.at(all).blocking().delete();
    return List.of(add, get);
  }

  private Cost costOf(IntConsumer call) throws IOException, InterruptedException {
    Thread.sleep(REPLICATION);
    CpuReading cpu = CpuReading.of(pids);
    long bytes = loopbackBytes();
    IntStream.range(0, CALLS).forEach(call);
    Thread.sleep(REPLICATION);
    return new Cost(
        CpuReading.of(pids).since(cpu).toNanos() / 1e3 / CALLS,
        (double) (loopbackBytes() - bytes) / CALLS);
  }

  private static long loopbackBytes() throws IOException {
    return (long) numberAfter("lo:", Files.readString(Path.of("/proc/net/dev")));
  }

  private static double numberAfter(String label, String text) {
    return text.lines()
        .map(line -> line.strip().split(" +", -1))
        .filter(words -> words[0].startsWith(label))
        .mapToDouble(words -> Double.parseDouble(words[1]))
        .findFirst()
        .orElseThrow();
  }

  /** The readers start first, so that they have no token that would make their workers catch up. */
  private void measureNewCounters() {
    DistributedComputation<String, Long> reader =
        (prefix, task) -> {
          for (int i = 0; i < NEW_COUNTERS; i++) {
            var counter = task.state().pnCounter(prefix + i).blocking();
            await(() -> counter.get() == 1);
          }
          return System.currentTimeMillis();
        };
    DistributedComputation<String, List<Long>> writer =
        (prefix, task) -> {
          long start = System.currentTimeMillis();
          incrementAll(task.state(), prefix, NEW_COUNTERS);
          return List.of(start, System.currentTimeMillis());
        };
    List<TaskHandle<Long>> readers = List.of(submit(reader, "m2"), submit(reader, "m3"));
    List<Long> times = submit(writer, "m1").join();
    long read = readers.stream().mapToLong(TaskHandle::join).max().orElseThrow();
    report(
        Metric.GROWTH_COUNTERS,
        (double) (read - times.getFirst()),
        (double) (times.getLast() - times.getFirst()),
        "ms");
  }

  private <R> TaskHandle<R> submit(DistributedComputation<String, R> task, String node) {
    return client
        .engine()
        .submit(
            task, "counter-", Options.DEFAULT.withTarget(Target.node(node)).withTimeout(TIMEOUT));
  }

  private static void incrementAll(StateManager state, String prefix, int counters) {
    IntStream.range(0, counters).forEach(i -> state.pnCounter(prefix + i).blocking().increment());
  }

  private static void measureReplacements() throws IOException, InterruptedException {
    var workers = new ArrayDeque<Cusinart>();
    var bytes = new ArrayList<Double>();
    try {
      for (int i = 1; i <= PeersPlan.MEMBERS + REPLACEMENTS; i++) {
        List<String> seeds = workers.stream().map(each -> each.self().address()).toList();
        var worker =
            Cusinart.start(
                NodeSettings.defaults()
                    .withName("replica-" + i)
                    .withPort(0)
                    .withHttpPort(0)
                    .withSeeds(seeds));
        workers.add(worker);
        await(() -> worker.healthIssues().stream().noneMatch(HealthIssue::blocking));
        incrementAll(worker.services().service(StateManager.class), "visits-", LASTING_COUNTERS);
        if (i > PeersPlan.MEMBERS) {
          workers.remove().close();
        }
        if (i == PeersPlan.MEMBERS + 1 || i == PeersPlan.MEMBERS + REPLACEMENTS) {
          bytes.add(stateBytesOf(worker, i));
        }
      }
      report(Metric.GROWTH_MEMORY, bytes.getLast(), bytes.getFirst(), "bytes");
    } finally {
      workers.forEach(Cusinart::close);
    }
  }

  private static double stateBytesOf(Cusinart worker, int count)
      throws IOException, InterruptedException {
    StateManager state = worker.services().service(StateManager.class);
    await(() ->
        IntStream.range(0, LASTING_COUNTERS)
            .allMatch(i -> state.pnCounter("visits-" + i).blocking().get() == count));
    Thread.sleep(REPLICATION.multipliedBy(2));
    int port = worker.probes().orElseThrow().getPort();
    try (InputStream page =
        URI.create("http://" + MemberAddress.HOST + ":" + port + "/metrics").toURL().openStream()) {
      String metrics = new String(page.readAllBytes(), StandardCharsets.UTF_8);
      return numberAfter("cusinart_state_bytes", metrics)
          - numberAfter("cusinart_state_context_bytes", metrics);
    }
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new MeasurementFailure(
            "a worker is not ready or lacks an increment after " + TIMEOUT);
      }
      Thread.sleep(10);
    }
  }
}
