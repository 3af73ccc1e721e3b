package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs whose {@code main} runs on a worker, with TLS and certificates of different roles. */
@Tag("long")
final class DriversIT {

  private static final Duration TIMEOUT = UpProcess.TIMEOUT;
  private static final String APP =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      void main(String[] args) throws Exception {
        try (var client = Cusinart.connect()) {
          IO.println(client.engine().submit((String text, TaskContext _) -> text + " é", args[0]).join());
          if (args[0].equals("wait")) new CountDownLatch(1).await();
        }
        Files.writeString(Path.of("result.csv"), args[0]);
        System.exit(7);
      }
      """;

  @TempDir Path directory;

  private final ProcessGroup group = ProcessGroup.open();

  @AfterEach
  void closeProcesses() {
    group.close();
  }

  private JavaProcess start(String... arguments) {
    return group.start(
        JavaCommand.of(Main.class)
            .quickJvm()
            .plusJvmArgs("-Xmx256m", "-Dcusinart.code.shipping=on")
            .withAotCache()
            .withDirectory(directory)
            .withArgs(arguments));
  }

  private void issue(String name, String roles) {
    String options = " --host 127.0.0.1 --role " + roles.replace(" ", " --role ");
    assertThat(runHere("ca issue " + name + options, "--dir", "ca").status()).isZero();
  }

  private CliResult runHere(String words, String option, String path) {
    return CliResult.of(
        Stream.concat(Stream.of(words.split(" ")), Stream.of(option, "" + directory.resolve(path)))
            .toArray(String[]::new));
  }

  private static String addressOf(JavaProcess node) {
    return node.awaitLine(line -> line.contains(" is up at "), "its address", TIMEOUT)
        .replaceAll(".* is up at ([^,]*),.*", "$1");
  }

  private JavaProcess submitWaiting(String worker) {
    JavaProcess submit = start("submit", "--at", worker, "--tls", "ca/dev", "App.java", "wait");
    submit.awaitLine("wait é"::equals, "its result", TIMEOUT);
    return submit;
  }

  private static String nameOf(JavaProcess submit) {
    return submit
        .awaitLine(line -> line.contains("main runs on worker"), "its name", TIMEOUT)
        .replaceAll(".* as (App-[^,;]*)[,;].*", "$1");
  }

  private void fetchResult(String name, String worker) {
    String fetch = "fetch %s --at %s --to %s".formatted(name, worker, directory);
    assertThat(runHere(fetch, "--tls", "ca/ops").err()).contains("it takes the role deploy");
    assertThat(runHere(fetch, "--tls", "ca/dev").status()).isZero();
    assertThat(directory.resolve("result.csv")).hasContent("x");
  }

  @Test
  void programsAreFollowedAndCancelledThroughAnyWorker() throws IOException {
    Files.writeString(directory.resolve("App.java"), APP);
    assertThat(runHere("ca init", "--dir", "ca").status()).isZero();
    issue("a", "node deploy");
    issue("b", "node deploy");
    issue("dev", "deploy");
    issue("ops", "observe operate");
    String a = addressOf(start("node", "--name", "a", "--tls", "ca"));
    JavaProcess second = start("node", "--name", "b", "--tls", "ca", "--seed", a);
    String b = addressOf(second);

    JavaProcess detached =
        start("submit", "--at", b, "--tls", "ca/dev", "--detach", "App.java", "x");
    assertThat(detached.awaitExit(TIMEOUT)).isZero();
    JavaProcess attached = start("attach", "--at", a, "--tls", "ca/dev", nameOf(detached));
    assertThat(attached.awaitExit(TIMEOUT)).as("%s", attached.lines()).isEqualTo(7);
    assertThat(attached.lines())
        .contains("x é")
        .anyMatch(line -> line.endsWith("result.csv (1 byte)"));
    fetchResult(nameOf(detached), a);

    JavaProcess interrupted = submitWaiting(b);
    interrupted.terminate();
    interrupted.awaitLine(line -> line.endsWith("was cancelled by dev"), "the end", TIMEOUT);

    String cancelled = nameOf(submitWaiting(b));
    assertThat(runHere("drain b --at " + a, "--tls", "ca/ops").err()).contains(cancelled);
    assertThat(runHere("cancel " + cancelled + " --at " + a, "--tls", "ca/ops").err())
        .contains("it takes the role deploy");
    assertThat(runHere("cancel " + cancelled + " --at " + a, "--tls", "ca/dev").out())
        .contains("has ended: cancelled");
    second.awaitLine(
        line -> line.contains("cancelled program " + cancelled), "the audit record", TIMEOUT);
    assertThat(runHere("cancel --delete " + cancelled + " --at " + a, "--tls", "ca/ops").err())
        .contains("it takes the role deploy");
    assertThat(
            runHere("cancel --delete " + nameOf(detached) + " --at " + a, "--tls", "ca/dev").out())
        .contains("has already ended: failed", "its files are deleted");
    assertThat(runHere("attach App-0@b --at " + a, "--tls", "ca/dev").err())
        .contains("there is no program App-0@b");

    JavaProcess orphaned = submitWaiting(b);
    second.terminate();
    assertThat(orphaned.awaitExit(TIMEOUT)).isEqualTo(3);
    assertThat(orphaned.lines().getLast()).contains("is lost");
    assertThat(runHere("jobs --at " + a, "--tls", "ca/ops").out())
        .containsPattern("lost +- .* dev +" + nameOf(orphaned))
        .containsPattern("cancelled +143 .* dev +" + cancelled + " \\(by dev\\)");
  }
}
