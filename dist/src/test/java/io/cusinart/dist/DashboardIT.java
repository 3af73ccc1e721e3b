package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user of the archive watches a cluster in a browser while one of its nodes is killed. */
@Tag("long")
final class DashboardIT {
  private static final Map<String, String> QUICK_START =
      Map.of(
          "CUSINART_CACHE", "/dev/null",
          "JAVA_TOOL_OPTIONS", "-Xmx256m -XX:TieredStopAtLevel=1");

  /** Without the optimizing compiler, the README's job needs almost four times the CPU time. */
  private static final Map<String, String> DEFAULT_JVM = Map.of("CUSINART_CACHE", "/dev/null");

  private static final String MARKUP = "<img src=x onerror=alert(1)>";

  /** First shows that node-3 is slow, then runs a job that waits for the file "go". */
  private static final String PROGRAM =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      record Probe() implements DistributedComputation<Integer, Integer> {
        public Integer execute(Integer input, TaskContext task) {
          LockSupport.parkNanos(task.node().value().equals("node-3") ? 200_000_000 : 0);
          return input;
        }
      }

      record Gated(String gate) implements DistributedComputation<Integer, Integer> {
        public Integer execute(Integer input, TaskContext task) {
          while (!Files.exists(Path.of(gate))) {
            LockSupport.parkNanos(50_000_000);
          }
          if (input == 29) {
            throw new IllegalStateException("MARKUP is not a number");
          }
          return input;
        }
      }

      void main() {
        try (var cluster = Cusinart.connect()) {
          cluster.services().service(io.cusinart.api.state.StateManager.class); // loads all plugins
          for (int i = 0; i < 7; i++) {
            cluster.engine().broadcast(new Probe(), i).values().forEach(Stages::join);
          }
          var job = new Gated(Path.of("go").toAbsolutePath().toString());
          var inputs = IntStream.range(0, 30).boxed().toList();
          IO.println(cluster.engine().stream(job, inputs, JobOptions.named("MARKUP")).toList().size() + " outcomes");
        }
      }
      """
          .replace("MARKUP", MARKUP);

  private static Started startCluster(
      Installation installation, Browser browser, Map<String, String> environment, String options)
      throws IOException {
    Path settings =
        Files.writeString(installation.work().resolve("cluster.toml"), "dashboard.port = 0\n");
    installation.exec("chmod", "644", settings.toString()).awaitExit(0);
    Started up = installation.cusinart(environment, "up --nodes 3 --config cluster.toml" + options);
    String url = up.awaitOutput("dashboard at (\\S+)\n").group(1);
    up.awaitOutput("3 nodes are up");
    assertThat(clusterFile(installation).path("dashboard").asText()).isEqualTo(url);
    browser.open(url);
    browser.click("//option[@value='600000']");
    browser.awaitText("summary", "Workers up: 3 of 3");
    return up;
  }

  private static JsonNode clusterFile(Installation installation) throws IOException {
    return new ObjectMapper()
        .readTree(installation.work().resolve("cusinart-data/cluster.json").toFile());
  }

  /** Kills node-1, which is normally the one whose view of the cluster the dashboard shows. */
  private static void killFirstNode(Installation installation) throws IOException {
    long pid = clusterFile(installation).at("/nodes/0/pid").asLong();
    assertThat(ProcessHandle.of(pid).orElseThrow().destroyForcibly()).isTrue();
  }

  @Test
  void thePageShowsASlowNodeAKillTheRedispatchAFailureAndItsOwnDisconnection(
      @TempDir Path directory) throws IOException {
    try (var browser = new Browser();
        var installation = new Installation(directory)) {
      Started up =
          startCluster(installation, browser, QUICK_START, " --service log --service files");
      browser.awaitText("logs", "default");
      installation.cusinart(QUICK_START, "log produce a").awaitExit(0);
      installation.cusinart(QUICK_START, "log consume --group billing").awaitExit(0);
      installation.cusinart(QUICK_START, "log produce b c").awaitExit(0);
      browser.awaitText("logs", "billing\\s+1\\s+2");
      browser.awaitText("shards", "log\\s+0\\s+node-");
      browser.awaitText("files", "(?s)Objects: 0.*node-3");
      browser.awaitText("healing", "Self-healing: .* led by node-");

      Path program = Files.writeString(installation.work().resolve("Job.java"), PROGRAM);
      installation.exec("chmod", "644", program.toString()).awaitExit(0);
      Started job = installation.cusinart(QUICK_START, "submit Job.java");
      assertThat(browser.awaitText("jobs", "running\\s+0 of 30")).contains(MARKUP);
      browser.awaitText("lane-labels", "node-3\\s+[0-9.]+ times slower");
      browser.awaitText("nodes", "node-1\\s.* MiB\\s+[1-9]");

      killFirstNode(installation);
      browser.awaitText("lane-labels", "node-1\\s+no reply");
      browser.awaitText("events", "node-1 (is suspected|is down|was removed)");
      Files.createFile(installation.work().resolve("go"));
      assertThat(job.awaitExit(0)).contains("30 outcomes");
      browser.awaitText("jobs", "finished\\s+29 of 30\\s+1\\s");
      browser.awaitText("redispatches", "completed, re-dispatched from node-1");
      browser.awaitText("failures", "input 29: 29\\s+IllegalStateException");
      await().until(() -> browser.timelinePixels("repeated") > 0);
      browser.saveScreenshots("kill");

      checkTaskPanels(installation, browser);
      assertThat(browser.count("a[download][href='api/trace']")).isOne();
      assertThat(browser.count("img[src=x]")).isZero();
      assertThat(browser.errors()).isEmpty();

      up.process().destroy();
      browser.awaitText("banner", "The connection is lost.*values below are from");
      assertThat(browser.count("body.stale")).isOne();
      await().atMost(Installation.TIMEOUT).until(() -> !up.process().isAlive());
    }
  }

  /** The submitter has exited, so the placements are those that it has handed over. */
  private static void checkTaskPanels(Installation installation, Browser browser)
      throws IOException {
    browser.click("//tr[contains(., 'completed, re-dispatched from node-1')]//a");
    browser.awaitText("panel-body", "node-1\\s[^\n]*(lost|suspected)");
    browser.awaitText("placement", "(?s)-> node-1 .*attempt \\d+ -> node-");
    browser.click("//button[@id='panel-close']");

    browser.click("//div[@id='failures']//a[@class='id']");
    assertThat(browser.awaitText("failure", "is not a number")).contains(MARKUP);
    assertThat(browser.awaitText("task-input", "input 29 of the job")).contains(MARKUP);
    browser.saveScreenshots("task");
    String replay = browser.awaitText("replay", "cusinart replay").replaceFirst("cusinart ", "");
    installation.cusinart(QUICK_START, replay).awaitOutput("is not a number");
    assertThat(installation.cusinart(QUICK_START, replay.replace("replay", "why")).awaitExit(0))
        .containsPattern(
            "(?s)submitted by client.*input 29 of the job.* -> node-.*attempt \\d+ on node-");
  }

  @Test
  void replicatedStateAppearsWithItsFirstUseAndShowsAPausedWorker(@TempDir Path directory)
      throws IOException {
    try (var browser = new Browser();
        var installation = new Installation(directory)) {
      startCluster(installation, browser, QUICK_START, "");
      // The dashboard asks for this after the shards and the state.
      browser.awaitText("healing", "Self-healing: ");
      assertThat(browser.count("section[hidden]")).isEqualTo(4);

      installation.cusinart(QUICK_START, "state incr visits").awaitExit(0);
      browser.awaitText(
          "state",
          "(node-\\d\\s+[1-9][0-9.,]* (Ki)?B of [0-9.]+ [MG]iB\\s+reports no issues\\s*){3}");

      String pid = clusterFile(installation).at("/nodes/2/pid").asText();
      installation.exec("sh", "-c", "kill -STOP " + pid).awaitExit(0);
      try {
        browser.awaitText("state", "node-3\\s.*cannot be reached");
        browser.saveScreenshots("state");
      } finally {
        ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly);
      }
      assertThat(browser.count("section[hidden]")).isEqualTo(3);
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void theProgramOfTheReadmeFinishesAlthoughANodeIsKilled(@TempDir Path directory)
      throws IOException {
    try (var browser = new Browser();
        var installation = new Installation(directory)) {
      startCluster(installation, browser, DEFAULT_JVM, "");
      Path program = installation.home().resolve("examples/Collatz.java");
      installation.exec("install", "-m", "644", program.toString(), "Collatz.java").awaitExit(0);
      Started job = installation.cusinart(QUICK_START, "submit Collatz.java");
      browser.awaitText("jobs", "running\\s+[1-9][0-9]* of 600");

      killFirstNode(installation);

      browser.awaitText("jobs", "finished\\s+600 of 600");
      assertThat(job.awaitExit(0)).contains("950 steps or more: [127456254, 127456255]");
    }
  }
}
