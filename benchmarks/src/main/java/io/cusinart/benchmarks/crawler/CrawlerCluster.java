package io.cusinart.benchmarks.crawler;

import io.cusinart.benchmarks.harness.CpuReading;
import io.cusinart.benchmarks.harness.CrawlerClient;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Three workers of one system, and a client that crawls when it is asked. Not thread-safe. */
final class CrawlerCluster implements AutoCloseable {

  private static final int WORKERS = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Replication continues after a crawl, and belongs to its cost. */
  private static final long SETTLE_MILLIS = 1_000;

  /** The cost of one crawl. */
  record Turn(double cpuSeconds, double seconds) {}

  private final BenchJvms jvms = new BenchJvms("crawler");
  private final List<JavaProcess> processes = new ArrayList<>();
  private @Nullable Socket client;

  /** Starts {@code cusinart up} and {@code cusinart submit} with their default JVM options. */
  void startCusinart(Launcher launcher) {
    Path directory = jvms.directory();
    var up = List.of("up", "--nodes=" + WORKERS, "--dir=" + directory.resolve("data"));
    var _ =
        startProcess(launcher.isolatedCommand(up, directory))
            .awaitLine(line -> line.contains(" nodes are up;"), "its nodes", TIMEOUT);
    startClient(port ->
        launcher.isolatedCommand(
            List.of(
                "submit",
                "--local",
                "--lib=" + Launcher.libraryOf(CrawlerClient.class),
                "--main=" + CusinartCrawler.class.getName(),
                Launcher.libraryOf(CusinartCrawler.class),
                port),
            directory));
  }

  /** Starts the members one by one, so that they form one cluster, and then a client. */
  void startHazelcast(String classPath) {
    List<String> ports = FreePorts.pick(WORKERS + 1).stream().map(String::valueOf).toList();
    for (int i = 1; i <= WORKERS; i++) {
      var arguments = Stream.concat(Stream.of(Integer.toString(i)), ports.stream()).toList();
      var _ =
          startProcess(hazelcastCommand("HazelcastMapMain", classPath).withArgs(arguments))
              .awaitLine(("ready with " + i)::equals, "the other members", TIMEOUT);
    }
    String member = MemberAddress.HOST + ":" + ports.get(1);
    startClient(port -> hazelcastCommand("HazelcastCrawler", classPath).withArgs(port, member));
  }

  private static JavaCommand hazelcastCommand(String main, String classPath) {
    return JavaCommand.of("io.cusinart.benchmarks.peers." + main)
        .withClassPath(classPath)
        .plusJvmArgs(BenchmarkedSystem.HAZELCAST.jvmArgs());
  }

  private JavaProcess startProcess(JavaCommand command) {
    processes.add(jvms.start(command));
    return processes.getLast();
  }

  private void startClient(Function<String, JavaCommand> commandForPort) {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout((int) TIMEOUT.toMillis());
      var _ =
          startProcess(commandForPort.apply(Integer.toString(server.getLocalPort())))
              .awaitLine(CrawlerClient.READY::equals, "its cluster", TIMEOUT);
      client = server.accept();
      client.setSoTimeout((int) TIMEOUT.toMillis());
    } catch (IOException failed) {
      throw new MeasurementFailure("the client has not connected: " + failed + jvms.lastLines());
    }
  }

  /** Crawls a new site, and checks the size of the set. Blocks. */
  Turn crawlSite(int pages) throws InterruptedException {
    List<Long> pids = handles().stream().map(ProcessHandle::pid).toList();
    CpuReading before = CpuReading.of(pids);
    long startNanos = System.nanoTime();
    int visited = askClient(pages);
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    if (visited != pages) {
      throw new MeasurementFailure("the crawler visited %s of %s pages".formatted(visited, pages));
    }
    TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
    return new Turn(CpuReading.of(pids).since(before).toMillis() / 1e3, seconds);
  }

  private int askClient(int pages) {
    Socket socket = Objects.requireNonNull(client, "client");
    try {
      new DataOutputStream(socket.getOutputStream()).writeInt(pages);
      return new DataInputStream(socket.getInputStream()).readInt();
    } catch (IOException failed) {
      throw new MeasurementFailure("the crawl has failed: " + failed + jvms.lastLines());
    }
  }

  private List<ProcessHandle> handles() {
    return processes.stream()
        .flatMap(each -> ProcessHandle.of(each.pid()).stream())
        .flatMap(each -> Stream.concat(Stream.of(each), each.descendants()))
        .toList();
  }

  @Override
  public void close() throws IOException {
    try (var _ = client;
        var _ = jvms) {
      // Lets `up` stop its nodes before their directory is deleted.
      processes.forEach(JavaProcess::terminate);
      processes.forEach(each -> each.awaitExit(TIMEOUT));
    }
  }
}
