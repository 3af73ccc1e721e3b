package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the process of a node tells its supervisor about the reason of its end. */
@Tag("slow")
final class NodeExitIT extends CommandFixture {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final ProcessGroup group = ProcessGroup.open();

  @TempDir private Path directory;

  /**
   * The command, beside a thread that ends the JVM when a file {@code exit} or {@code halt}
   * appears.
   */
  static final class WithLibrary {

    private WithLibrary() {}

    public static void main(String[] args) {
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            await().forever().until(() -> exists("exit") || exists("halt"));
            if (exists("halt")) {
              Runtime.getRuntime().halt(0);
            }
            System.exit(2);
          });
      Main.main(args);
    }

    private static boolean exists(String name) {
      return Files.exists(Path.of(System.getProperty("triggers", ""), name));
    }
  }

  @AfterEach
  void stopNode() {
    group.close();
  }

  private Path runFile() {
    return directory.resolve("running");
  }

  private JavaProcess start(String... jvmArgs) {
    return group.start(
        JavaCommand.of(WithLibrary.class)
            .quickJvm()
            .withAotCache()
            .plusJvmArgs("-Dtriggers=" + directory)
            .plusJvmArgs(jvmArgs)
            .withEnvironment("CUSINART_RUN_FILE", runFile().toString())
            .withArgs("node", "--name", "only"));
  }

  private String awaitAddress(JavaProcess node) {
    String line = node.awaitLine(text -> text.startsWith("node only is up at"), "up", TIMEOUT);
    assertThat(runFile()).exists();
    return line.replaceFirst(".* at (\\S+),.*", "$1");
  }

  @Test
  void exitOfOtherCodeBecomesAFailure() throws IOException {
    JavaProcess node = start();
    var _ = awaitAddress(node);
    Files.createFile(directory.resolve("exit"));

    assertThat(node.awaitExit(TIMEOUT)).isEqualTo(70);
    assertThat(node.lines()).anyMatch(line -> line.contains("has called System.exit"));
  }

  @Test
  void haltLeavesTheRunFile() throws IOException {
    JavaProcess node = start();
    var _ = awaitAddress(node);
    Files.createFile(directory.resolve("halt"));

    assertThat(node.awaitExit(TIMEOUT)).isZero();
    assertThat(runFile()).exists();
  }

  @Test
  void stoppedNodeDeletesTheRunFile() {
    JavaProcess node = start();
    var _ = awaitAddress(node);
    node.terminate();

    assertThat(node.awaitExit(TIMEOUT)).isEqualTo(143);
    assertThat(runFile()).doesNotExist();
  }

  @Test
  void drainedNodeDeletesTheRunFile() {
    JavaProcess node = start();
    assertThat(run("drain", "only", "--force", "--at", awaitAddress(node))).as(err).isZero();

    assertThat(node.awaitExit(TIMEOUT)).isZero();
    assertThat(runFile()).doesNotExist();
  }

  @Test
  void restartedNodeExitsForItsSupervisorAndTheCommandWaitsForItsReturn() {
    JavaProcess node = start();
    String address = awaitAddress(node);
    assertThat(run("restart", "only", "--at", address)).isNotZero();
    assertThat(err).contains("only with --force", "the only worker");

    String port = "-Dcusinart.node.port=" + address.replaceFirst(".*:", "");
    var _ = node.onExit().thenRun(() -> start(port));
    assertThat(run("restart", "only", "--force", "--at", address)).as(err).isZero();

    assertThat(out).contains("note on only: it is the only worker", "only is back");
    assertThat(node.awaitExit(TIMEOUT)).isEqualTo(70);
    assertThat(node.lines()).anyMatch(line -> line.startsWith("node only restarts: requested by"));
  }

  @Test
  void nodeWithInvalidSettingsDeletesTheRunFile() {
    assertThat(start("-Dcusinart.drivers.max-running=-1").awaitExit(TIMEOUT)).isEqualTo(2);
    assertThat(runFile()).doesNotExist();
  }
}
