package io.cusinart.benchmarks.engine;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskHandle;
import io.cusinart.benchmarks.clients.ClientsReport;
import io.cusinart.benchmarks.cluster.BenchCluster;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.load.OutcomeCounts;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import io.cusinart.core.Cusinart;
import io.cusinart.core.membership.ClusterMembership;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Compares the throughput of a thin client and a member client, and connects many thin clients with
 * one certificate. All clients run in this JVM, and use TLS. Single use; not thread-safe.
 */
public final class ThinClientMeasurement {

  private static final int WORKERS = 3;
  private static final int IN_FLIGHT = 1_024;
  private static final int WARM_UP_ROUNDS = 3;

  private final BenchCluster cluster;
  private final ClientsReport report;
  private final ClusterMembership membership;
  private final NodeSettings settings;
  private final int arrivals;

  private ThinClientMeasurement(BenchCluster cluster, int arrivals, ClientsReport report) {
    this.arrivals = arrivals;
    this.cluster = cluster;
    this.report = report;
    this.settings = cluster.clientSettings();
    this.membership = (ClusterMembership) cluster.client().services().membership();
  }

  /**
   * Measures on a new cluster. Blocks.
   *
   * @param arrivals the number of clients that connect or close at the same time
   */
  public static void run(
      int rounds, Duration length, int clients, int arrivals, ClientsReport report)
      throws InterruptedException {
    try (var cluster = BenchCluster.startWithTls(WORKERS, BenchmarkedSystem.EMBEDDED.jvmArgs())) {
      var measurement = new ThinClientMeasurement(cluster, arrivals, report);
      measurement.measureThroughput(rounds, length);
      measurement.measureManyClients(clients);
    }
  }

  private Cusinart connectThin() {
    Cusinart client = Cusinart.connect(settings);
    if (!((ClusterMembership) client.services().membership()).isThin(client.self().incarnation())) {
      client.close();
      throw new MeasurementFailure("a client has joined as a member; is cusinart.client.join on?");
    }
    return client;
  }

  private void measureThroughput(int rounds, Duration length) throws InterruptedException {
    try (Cusinart thin = connectThin()) {
      for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
        // The order alternates, because the JVMs become faster with each measurement.
        boolean thinFirst = round % 2 == 0;
        double first = rateOf(thinFirst ? thin : cluster.client(), length);
        double second = rateOf(thinFirst ? cluster.client() : thin, length);
        if (round >= 0) {
          report.compare(
              "no-ops of a thin client, 1,024 in flight, TLS, 1/s",
              thinFirst ? first : second,
              "a member client",
              thinFirst ? second : first);
        }
      }
    }
  }

  private double rateOf(Cusinart client, Duration length) throws InterruptedException {
    var load = new ClosedLoopLoad<>(client.engine(), new NoOp(), i -> i, IN_FLIGHT);
    reportLost(load.run(length));
    return load.completedInTime() / (length.toNanos() / 1e9);
  }

  private void reportLost(OutcomeCounts outcomes) {
    if (outcomes.lost() > 0) {
      report.fail("tasks without a result: " + outcomes.others());
    }
  }

  private void measureManyClients(int count) {
    var members = new ChangeCounter(node -> !membership.isThin(node.incarnation()));
    var suspects = new ChangeCounter(node -> node.worker() && node.state() == NodeState.SUSPECTED);
    Queue<Cusinart> clients = new ConcurrentLinkedQueue<>();
    try (var _ = cluster.client().nodes().onChange(members);
        var _ = cluster.client().nodes().onChange(suspects)) {
      try {
        String connecting =
            inParallel(Collections.nCopies(count, 0), _ -> clients.add(connectThin()));
        report.add("connected at once with one certificate", clients.size() + " of " + count);
        report.add("seconds to connect all, " + arrivals + " at a time", connecting);
        runTasks(List.copyOf(clients));
      } finally {
        report.add("seconds to close all", inParallel(List.copyOf(clients), Cusinart::close));
      }
    }
    report.add("changes of the membership", String.valueOf(members.changes()));
    report.add("changes of the suspected workers", String.valueOf(suspects.changes()));
    if (members.changes() > 0) {
      report.fail("the membership changed while thin clients came and went");
    }
  }

  /** Makes all clients run a task on each worker at the same time. */
  private void runTasks(List<Cusinart> clients) {
    long startNanos = System.nanoTime();
    var outcomes = new OutcomeCounts();
    var pending = new ArrayList<TaskHandle<Integer>>();
    for (Cusinart client : clients) {
      for (String worker : cluster.names()) {
        Options options = Options.DEFAULT.withTarget(Target.node(worker));
        pending.add(client.engine().submit(new NoOp(), 0, options));
      }
    }
    pending.forEach(each -> outcomes.add(each.outcome().toCompletableFuture().join()));
    report.add(
        "tasks completed, one on each worker", outcomes.completed() + " of " + pending.size());
    report.add("seconds for these tasks", secondsSince(startNanos));
    reportLost(outcomes);
  }

  /** Applies an action to all items, and returns the seconds that this took. */
  private <T> String inParallel(List<T> items, Consumer<T> action) {
    long startNanos = System.nanoTime();
    Queue<String> failures = new ConcurrentLinkedQueue<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(arrivals)) {
      for (T item : items) {
        threads.execute(() -> {
          try {
            action.accept(item);
          } catch (RuntimeException failed) { // the top frame of this thread
            failures.add(failed.toString());
          }
        });
      }
    }
    if (!failures.isEmpty()) {
      report.fail(
          "%s clients failed; the first with %s".formatted(failures.size(), failures.peek()));
    }
    return secondsSince(startNanos);
  }

  private static String secondsSince(long startNanos) {
    return ClientsReport.format((System.nanoTime() - startNanos) / 1e9);
  }

  /** Counts how often the set of nodes with a property changes. Thread-safe. */
  private static final class ChangeCounter implements Consumer<List<NodeInfo>> {
    private final Predicate<NodeInfo> property;
    private final List<Set<Long>> sets = new ArrayList<>();

    ChangeCounter(Predicate<NodeInfo> property) {
      this.property = property;
    }

    @Override
    public synchronized void accept(List<NodeInfo> nodes) {
      Set<Long> now =
          nodes.stream().filter(property).map(NodeInfo::incarnation).collect(Collectors.toSet());
      if (sets.isEmpty() || !sets.getLast().equals(now)) {
        sets.add(now);
      }
    }

    synchronized int changes() {
      return sets.size() - 1;
    }
  }
}
