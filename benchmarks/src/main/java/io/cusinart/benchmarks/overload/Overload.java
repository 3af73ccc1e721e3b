package io.cusinart.benchmarks.overload;

import io.cusinart.benchmarks.cluster.BenchCluster;
import io.cusinart.benchmarks.cluster.ClusterConfig;
import io.cusinart.benchmarks.harness.CpuReading;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Submits more tasks than a cluster can run. Immutable.
 *
 * @param factor the submitted load, as a multiple of the throughput
 * @param length duration of the overload, in whole seconds
 * @param jvmArgs JVM arguments of the workers and of the client
 * @param config configuration of all nodes, in addition to that of every measured cluster
 */
public record Overload(
    int factor, Duration length, List<String> jvmArgs, Map<String, String> config) {

  private static final int WORKERS = 3;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration REPORT_TIMEOUT = Duration.ofMinutes(2);

  /** Makes defensive copies of the collections. */
  public Overload {
    jvmArgs = List.copyOf(jvmArgs);
    config = Map.copyOf(config);
  }

  /**
   * The results.
   *
   * @param report the report of the client
   * @param workersCpu CPU time of all workers during the overload
   * @param clientCpu CPU time of the client during the overload
   */
  public record Result(OverloadReport report, Duration workersCpu, Duration clientCpu) {}

  /**
   * Runs the benchmark. Blocks.
   *
   * @throws MeasurementFailure if a worker did not survive
   * @throws io.cusinart.process.ProcessFailure if the client did not survive
   */
  public Result run(Consumer<String> progress) {
    var all = ClusterConfig.defaults();
    all.putAll(config);
    progress.accept(String.format(Locale.ROOT, "starting workers, %d", WORKERS));
    try (BenchCluster cluster = BenchCluster.start(all, WORKERS, jvmArgs);
        ProcessGroup group = ProcessGroup.open()) {
      JavaProcess client =
          group.start(OverloadMain.command(factor, length, cluster.addresses(), jvmArgs, all));
      return watch(cluster, client, progress);
    }
  }

  private Result watch(BenchCluster cluster, JavaProcess client, Consumer<String> progress) {
    progress.accept("measuring the throughput");
    await(client, OverloadMain.BEGINS, START_TIMEOUT);
    progress.accept(
        String.format(Locale.ROOT, "%d times that for %d s", factor, length.toSeconds()));
    CpuReading workers = CpuReading.of(cluster.pids());
    CpuReading clients = CpuReading.of(List.of(client.pid()));
    await(client, OverloadMain.OVER, length.plus(REPORT_TIMEOUT));
    Duration workersCpu = CpuReading.of(cluster.pids()).since(workers);
    Duration clientCpu = CpuReading.of(List.of(client.pid())).since(clients);
    progress.accept("waiting for the recovery");
    OverloadReport report =
        OverloadReport.parse(
            client.awaitLine(OverloadReport::isReport, "a report", REPORT_TIMEOUT));
    if (cluster.workers().size() < WORKERS) {
      throw new MeasurementFailure(
          "of %d workers only %d are left; %s"
              .formatted(WORKERS, cluster.workers().size(), report));
    }
    return new Result(report, workersCpu, clientCpu);
  }

  private static void await(JavaProcess client, String line, Duration timeout) {
    client.awaitLine(line::equals, line, timeout);
  }
}
