package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The guide's program with restarts, on three hosts that lose their network or their power. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@EnabledOnOs(OS.LINUX)
final class ProgramOutagesIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Path EXAMPLE = Path.of("../examples/PrimeReport.java");
  private static final String UP =
      "up --hosts ada,bo,cy --service files --heap 300m --jvm-option=-XX:TieredStopAtLevel=1";

  @TempDir Path directory;

  @BeforeAll
  static void requireHosts() throws IOException, InterruptedException {
    assumeTrue(SshHosts.arePossible(), "needs root, iproute2, nftables and openssh-server");
  }

  /** Starts the cluster and a program, and returns the command that follows its output. */
  private static Started submit(SshHosts lab, String source) throws IOException {
    lab.cusinart(UP).awaitExit(0);
    Files.writeString(lab.work().resolve("PrimeReport.java"), source);
    Started submit = lab.cusinart("submit --restarts 5 PrimeReport.java 100000");
    submit.awaitOutput("computed stage 1");
    return submit;
  }

  private static String workerOf(Started submit) throws IOException {
    return submit.output().replaceAll("(?s).* on worker (\\w+),? as .*", "$1");
  }

  private static String otherThan(String host) {
    return host.equals("cy") ? "bo" : "cy";
  }

  private static List<String> stagesOf(Started submit) throws IOException {
    return submit.output().lines().filter(line -> line.startsWith("computed stage")).toList();
  }

  private static void awaitProgress(Started submit) throws IOException {
    int wanted = stagesOf(submit).size() + 5;
    await()
        .atMost(TIMEOUT)
        .until(() -> stagesOf(submit).size() >= wanted || !submit.process().isAlive());
    assertThat(submit.process().isAlive()).as(submit.output()).isTrue();
    assertThat(stagesOf(submit)).doesNotHaveDuplicates();
  }

  /** The laptop still reaches the host by SSH. */
  private static void isolate(SshHosts lab, String host, Callable<Boolean> until)
      throws IOException {
    lab.act("block_port", host, "!= 22");
    await().atMost(TIMEOUT).until(until);
    lab.act("open_ports", host);
  }

  @Test
  void anOutageThatFailsACallOfTheStoreUsesARestart() throws IOException {
    try (var lab = new SshHosts(directory, "ada", "bo", "cy")) {
      Started submit =
          submit(lab, Files.readString(EXAMPLE).replace("+ countStage(node, stage) ", ""));
      String host = workerOf(submit);
      String id = submit.awaitOutput("PrimeReport-\\w+").group();
      Path status = lab.directoryOf(host).resolve("data/drivers/programs/" + id + "/status.json");

      isolate(lab, host, () -> !Files.readString(status).contains("\"running\""));
      submit.awaitOutput("as attempt \\d");
      awaitProgress(submit);
    }
  }

  @Test
  void aJobOutlivesAShortOutageARestartOfTheClusterAndTheLossOfAnotherHost() throws IOException {
    try (var lab = new SshHosts(directory, "ada", "bo", "cy")) {
      Started submit = submit(lab, Files.readString(EXAMPLE));
      String host = workerOf(submit);
      Path log = lab.directoryOf(otherThan(host)).resolve("node.log");
      int known = Files.readString(log).length();
      isolate(lab, host, () -> Files.readString(log).substring(known).contains("is suspected"));
      awaitProgress(submit);

      lab.cusinart("down").awaitExit(0);
      lab.cusinart(UP).awaitExit(0);
      submit.awaitOutput("as attempt \\d");
      awaitProgress(submit);

      lab.act("power_off", otherThan(workerOf(submit)));
      awaitProgress(submit);
    }
  }
}
