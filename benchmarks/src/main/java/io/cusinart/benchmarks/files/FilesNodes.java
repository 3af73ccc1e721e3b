package io.cusinart.benchmarks.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Nodes of the file store in JVMs of their own, with heaps of 256 MiB. */
final class FilesNodes implements AutoCloseable {

  private final BenchJvms jvms;
  private final int count;
  private final List<Integer> ports;

  FilesNodes(int count, Path parent) {
    this.jvms = new BenchJvms("files", parent);
    this.count = count;
    this.ports = FreePorts.pick(3 * count);
  }

  /** Starts the nodes, and returns a client of the first. */
  SigningClient start() {
    List<JavaProcess> started = IntStream.range(0, count).mapToObj(this::startNode).toList();
    started.forEach(each -> each.awaitLine("ready"::equals, "its start", Duration.ofMinutes(2)));
    return new SigningClient(ports.get(2 * count));
  }

  private JavaProcess startNode(int i) {
    return jvms.start(
        JavaCommand.of(FilesServerMain.class)
            .plusJvmArgs(
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dcusinart.cluster.size=" + count,
                "-Dcusinart.files.port=" + ports.get(2 * count + i),
                "-Dcusinart.files.access-key=" + SigningClient.ACCESS_KEY,
                "-Dcusinart.files.secret-key=" + SigningClient.SECRET_KEY)
            .withArgs(
                "n" + i,
                ports.get(i).toString(),
                ports.get(count + i).toString(),
                jvms.directory().resolve("n" + i).toString(),
                seed()));
  }

  String seed() {
    return "127.0.0.1:" + ports.getFirst();
  }

  /** Returns the sum over all nodes of the series whose names and labels begin with a text. */
  double sum(String series) throws IOException {
    double sum = 0;
    for (int port : ports.subList(count, 2 * count)) {
      try (InputStream page =
          URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
        sum +=
            new String(page.readAllBytes(), UTF_8)
                .lines()
                .filter(each -> each.startsWith(series))
                .mapToDouble(each -> Double.parseDouble(each.substring(each.lastIndexOf(' ') + 1)))
                .sum();
      }
    }
    return sum;
  }

  @Override
  public void close() {
    jvms.close();
  }
}
