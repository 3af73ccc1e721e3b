package io.cusinart.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code supervisor.sh} and the commands of the systemd units, with a script as the node. */
@Tag("cluster")
@Timeout(120)
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class SupervisionTest {

  private static final Path PACKAGED_UNIT = Path.of("../dist/files/systemd/cusinart.service");

  @TempDir private Path directory;

  /** Writes a node that ends in this way at its first start, and as a drained one at the second. */
  private Path writeNode(boolean leavesRunFile, int status) throws IOException {
    Path node = Files.createDirectories(directory.resolve("releases/r/bin")).resolve("cusinart");
    Files.writeString(
        node,
        """
        #!/bin/sh
        echo start >>starts
        [ "$(wc -l <starts)" = 1 ] || exit 0
        if %s; then touch "$CUSINART_RUN_FILE"; fi
        exit %s
        """
            .formatted(leavesRunFile, status));
    return Files.setPosixFilePermissions(node, PosixFilePermissions.fromString("rwx------"));
  }

  private int run(String script) throws IOException, InterruptedException {
    Process bash =
        new ProcessBuilder("bash", "-s")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    try {
      try (var in = bash.getOutputStream()) {
        in.write(script.getBytes(UTF_8));
      }
      return bash.waitFor();
    } finally {
      bash.destroy();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 0, 2", "true, 2, 2", "false, 70, 2", "false, 0, 1", "false, 2, 1"})
  void supervisorTrustsTheStatusOnlyWithoutTheRunFile(boolean leavesRunFile, int status, int starts)
      throws Exception {
    var _ = writeNode(leavesRunFile, status);
    Files.writeString(directory.resolve("launch"), "release=r\n");
    Files.writeString(directory.resolve("supervisor.sh"), HostShell.resource("supervisor.sh"));

    assertThat(run("exec bash ./supervisor.sh")).isZero();
    assertThat(Files.readAllLines(directory.resolve("starts"))).hasSize(starts);
  }

  @ParameterizedTest
  @CsvSource({"true, 0, 70", "true, 2, 70", "true, 143, 70", "false, 0, 0", "false, 2, 2"})
  void packagedUnitTrustsTheStatusOnlyWithoutTheRunFile(
      boolean leavesRunFile, int status, int reported) throws Exception {
    var _ = writeNode(leavesRunFile, status);
    List<String> unit = Files.readString(PACKAGED_UNIT).replace("\\\n", " ").lines().toList();
    String command =
        unit.stream()
            .filter(line -> line.startsWith("ExecStart="))
            .findFirst()
            .orElseThrow()
            .replace("ExecStart=", "CUSINART_RUN_FILE=running ")
            .replace("$$", "$")
            .replace("/opt/cusinart", "releases/r");

    assertThat(run(command)).isEqualTo(reported);
    assertThat(unit)
        .contains(
            "OOMPolicy=continue",
            "RuntimeDirectory=cusinart",
            "Environment=CUSINART_RUN_FILE=/run/cusinart/running");
  }

  @Test
  void userUnitOutlastsALackOfMemoryAndStartsOnlyOnItsHost() throws Exception {
    String calls =
        "systemctl() { :; }; uname() { echo ada; }; dir=/d units=. unit=u; start_unit 35";

    assertThat(run(HostShell.resource("host.sh") + calls)).isZero();
    assertThat(Files.readAllLines(directory.resolve("u")))
        .containsSubsequence(
            "[Unit]", "ConditionHost=ada", "[Service]", "OOMPolicy=continue", "Restart=on-failure");
  }

  @Test
  @Tag("long")
  void supervisorRestartsANodeThatAcceptsConnectionsButDoesNotReply() throws Exception {
    Path node = writeNode(false, 1);
    Files.writeString(node, Files.readString(node).replace("exit 1", "exec sleep 100"));
    Files.writeString(directory.resolve("supervisor.sh"), HostShell.resource("supervisor.sh"));
    try (var port = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"))) {
      Files.writeString(
          directory.resolve("launch"),
          "release=r max_silence=7 start_silence=7 probe_host=127.0.0.1 probe_port="
              + port.getLocalPort());

      assertThat(run("exec bash ./supervisor.sh")).isZero();
    }
    assertThat(directory.resolve("node.log")).content().contains("has not replied", "status 137");
    assertThat(Files.readAllLines(directory.resolve("starts"))).hasSize(2);
  }
}
