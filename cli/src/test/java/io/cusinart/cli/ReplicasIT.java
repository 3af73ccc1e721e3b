package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Replicas with one certificate and one seed name, each at a loopback address of its own. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class ReplicasIT extends CommandFixture {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final ProcessGroup group = ProcessGroup.open();
  private final int port = FreePorts.pick(1).getFirst();

  @TempDir private Path directory;

  @AfterEach
  void stopReplicas() {
    group.close();
  }

  private static String host(int number) {
    return "127.0.0." + number;
  }

  private String authority() {
    return directory.resolve("ca").toString();
  }

  /** Starts a replica for which the seed's name has the addresses with these numbers. */
  private JavaProcess start(int number, String formAfter, int... listed) throws IOException {
    List<String> lines = IntStream.of(listed).mapToObj(each -> host(each) + " shop-nodes").toList();
    Path hosts = Files.write(directory.resolve("hosts-" + number), lines);
    String arguments =
        "node --name shop --host %s --port %s --seed shop-nodes:%s"
            .formatted(host(number), port, port);
    return group.start(
        JavaCommand.of(Main.class)
            .quickJvm()
            .withAotCache()
            .plusJvmArgs(
                "-Djdk.net.hosts.file=" + hosts,
                "-Dcusinart.cluster.form-after=" + formAfter,
                "-Dcusinart.tls.enabled=true",
                "-Dcusinart.tls.directory=" + authority())
            .withArgs(arguments.split(" ")));
  }

  private static String awaitUp(JavaProcess replica) {
    return replica.awaitLine(
        line -> line.matches("node shop-\\p{XDigit}{8} is up .*"), "up", TIMEOUT);
  }

  private long countMembersAt(int number) {
    int status = run("status", "--at", host(number) + ":" + port, "--tls", authority() + "/shop");
    return status == 0 ? out.lines().filter(line -> line.matches("shop-\\S+ .* up .*")).count() : 0;
  }

  @Test
  void replicasFormOneClusterDespiteADeadFirstAddressAndAnOldLookup() throws IOException {
    assertThat(run("ca", "init", "--dir", authority())).isZero();
    assertThat(run("ca", "issue", "shop", "--replicas", "--dir", authority())).isZero();

    // The first address accepts connections, but never answers.
    try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral(host(2)))) {
      List<JavaProcess> together = List.of(start(3, "5s", 2, 3, 4, 5), start(4, "5s", 2, 4, 5, 3));
      together.forEach(ReplicasIT::awaitUp);
      JavaProcess seesOnlyItself = start(5, "60s", 5);

      assertThat(awaitUp(seesOnlyItself)).endsWith("cluster of 3");
      await().atMost(TIMEOUT).until(() -> countMembersAt(3) == 3);
    }
  }
}
