package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Reads the failures, actors, child JVMs and jobs of one program in a browser. The tests share a
 * cluster with TLS, so those that change it come last.
 */
@Tag("long")
@Tag("required")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
@SuppressWarnings("NullAway.Init") // The fields are set before all tests.
final class DashboardListsIT {
  private static final Map<String, String> QUICK_START =
      Map.of(
          "CUSINART_CACHE", "/dev/null",
          "JAVA_TOOL_OPTIONS", "-Xmx256m -XX:TieredStopAtLevel=1");

  private static final String MARKUP = "<img src=x>";

  /** Fails in several ways, holds an actor until the file "go" exists, and then fails 400 times. */
  private static final String PROGRAM =
      """
      import io.cusinart.api.*;
      import io.cusinart.api.actors.*;
      import io.cusinart.core.Cusinart;

      record Order(int number, String note) {}

      static class Account {
        int withdraw() {
          throw new IllegalStateException("secret overdraft");
        }
      }

      static int await(String gate) {
        while (!Files.exists(Path.of(gate))) {
          LockSupport.parkNanos(50_000_000);
        }
        return 0;
      }

      static void checkOrders(ExecutionEngine engine, int firstBad, int bad) {
        var orders = IntStream.range(0, 5_000).mapToObj(n -> new Order(n, "secret MARKUP")).toList();
        engine.stream((Order order, TaskContext _) -> {
          if (order.number() >= firstBad && order.number() < firstBad + bad) {
            throw new IllegalArgumentException("secret " + order.number());
          }
          Thread.sleep(order.number() == 77 ? 1_500 : 0);
          return 0;
        }, orders, JobOptions.named("orders MARKUP")).forEach(_ -> {});
      }

      /** On a busy machine, a timeout may pass before the task has started. */
      static void timeOut(ExecutionEngine engine, Duration timeout) {
        String started = Path.of("started").toAbsolutePath().toString();
        try {
          engine.mapAll((String _, TaskContext _) -> {
            Files.writeString(Path.of(started), "");
            new CountDownLatch(1).await();
            return 0;
          }, List.of("secret"), JobOptions.named("late").withTasks(Options.DEFAULT.withTimeout(timeout)));
        } catch (CancellationException | RuntimeFailure _) {
          if (!Files.exists(Path.of(started))) {
            timeOut(engine, timeout.multipliedBy(2));
          }
        }
      }

      void main() {
        String gate = Path.of("go").toAbsolutePath().toString();
        var patient = Duration.ofMinutes(30);
        try (var cluster = Cusinart.connect()) {
          ExecutionEngine engine = cluster.engine();
          checkOrders(engine, 4_000, 10);
          timeOut(engine, Duration.ofSeconds(1));
          try (var account = engine.spawn(_ -> new Account(), ActorOptions.DEFAULT.withTimeout(patient))) {
            account.ask(Account::withdraw).exceptionally(_ -> 0).toCompletableFuture().join();
            engine.submit(DistributedComputation.isolated((Order _, TaskContext _) -> {
              throw new ArithmeticException("secret");
            }), new Order(1, "secret"), Options.DEFAULT.withTimeout(patient)).outcome().toCompletableFuture().join();
            var isolated = DistributedComputation.isolated((String path, TaskContext _) -> await(path));
            var child = engine.submit(isolated, gate, Options.DEFAULT.withTimeout(patient));
            IntStream.range(0, 7).forEach(_ -> account.tell(_ -> await(gate)));
            IO.println("waiting");
            child.join();
          }
          checkOrders(engine, 1_000, 400);
        }
      }
      """
          .replace("MARKUP", MARKUP);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private Path directory;
  private Installation installation;
  private Started program;
  private Browser browser;
  private String url;

  @BeforeAll
  void startClusterAndProgram(@TempDir Path temporary) throws IOException {
    directory = temporary;
    installation = new Installation(directory);
    opened.push(installation);
    issueCertificates();
    browser = openBrowser("debugger");
    write("cluster.toml", "dashboard.port = 0\ncode.shipping = true\n");
    write("Lists.java", PROGRAM);
    Started up = cusinart("up --nodes 2 --tls ca --config cluster.toml");
    url = up.awaitOutput("dashboard at (https:\\S+)\n").group(1);
    up.awaitOutput("2 nodes are up");
    program = cusinart("submit --tls ca/dev Lists.java");
    program.awaitOutput("waiting");
    browser.open(url);
  }

  private void issueCertificates() throws IOException {
    cusinart("ca init --dir ca").awaitExit(0);
    var issuing = new ArrayList<Started>();
    for (String node : List.of("node-1", "node-2", "dev")) {
      issuing.add(
          cusinart("ca issue " + node + " --host 127.0.0.1 --role node --role deploy --dir ca"));
    }
    issuing.add(cusinart("ca issue observer --role observe --dir ca"));
    issuing.add(cusinart("ca issue debugger --role observe --role debug --dir ca"));
    for (Started each : issuing) {
      each.awaitExit(0);
    }
  }

  private Browser openBrowser(String user) throws IOException {
    Path certificate = installation.work().resolve("ca").resolve(user);
    Browser started = Browser.withCertificate(installation, certificate, directory.resolve(user));
    opened.push(started);
    return started;
  }

  private void write(String name, String text) throws IOException {
    Path file = Files.writeString(installation.work().resolve(name), text);
    installation.exec("chmod", "644", file.toString()).awaitExit(0);
  }

  private Started cusinart(String arguments) throws IOException {
    return installation.cusinart(QUICK_START, arguments);
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private static String taskIn(Browser page, String rowText) {
    String row =
        page.awaitText("failures", rowText)
            .lines()
            .filter(Pattern.compile(rowText).asPredicate())
            .findFirst()
            .orElseThrow();
    return row.replaceFirst(".*?(t-\\S+).*", "$1");
  }

  private String stateOfLastBar(String task) throws IOException {
    JsonNode bars = new ObjectMapper().readTree(browser.fetch("api/task?id=" + task)).path("bars");
    return bars.path(bars.size() - 1).path("state").asText();
  }

  @Test
  @Order(1)
  void thePageListsEachFailureThatReplayLists() throws IOException {
    for (int order = 4_000; order < 4_010; order++) {
      browser.awaitText(
          "failures",
          "orders %1$s\\s+input %2$s: Order\\[number=%2$s, note=secret %1$s]\\s+IllegalArgumentException: secret %2$s"
              .formatted(MARKUP, order));
    }
    browser.awaitText("failures", "late\\s+input 0: secret\\s+TimeoutException");
    browser.awaitText("failures", "calls of the actor Account\\s+IllegalStateException");

    browser.awaitText("failures", "Order\\[number=1, note=secret]\\s+ArithmeticException");

    String replay = cusinart("replay --tls ca/debugger").awaitExit(0);
    assertThat(replay).contains("input 4007 of the job [orders " + MARKUP + "]: Order[number=4007");
    assertThat(replay.lines().filter(each -> each.startsWith("t-")))
        .hasSizeGreaterThanOrEqualTo(12)
        .allSatisfy(row -> browser.awaitText("failures", row.split(" ", 2)[0] + "\\s"));
    assertThat(browser.textOf("failures")).doesNotContain("incomplete");
    assertThat(browser.count("img[src=x]")).isZero();
    browser.saveScreenshots("lists");
  }

  @Test
  @Order(2)
  void thePanelOfEachKindOfFailureSaysThatItHasFailed() {
    for (String row : List.of("input 4005", "TimeoutException", "actor Account")) {
      String task = taskIn(browser, row);
      browser.open(url + "#" + task);
      browser.awaitText("panel-title", task);
      browser.awaitText("panel-body", "(?s)^failed.*Failure on node-.*failed[^\n]*\\s+Why it ran");
    }
    // The timeline's sample may lack the batch.
    for (String row : List.of("TimeoutException", "actor Account")) {
      String task = taskIn(browser, row);
      await().atMost(Installation.TIMEOUT).until(() -> stateOfLastBar(task).equals("failed"));
    }
    assertThat(browser.textOf("panel-body")).contains("cannot be replayed");
  }

  @Test
  @Order(3)
  void aJobsCountOfFailuresLeadsToThemAndToItsSlowestInputs() throws IOException {
    browser.open(url);
    browser.click("//div[@id='jobs']//a[. = '10']");

    assertThat(browser.awaitText("job-failures", "(?s)(input 400\\d.*){10}"))
        .doesNotContain("Timeout", "incomplete");
    browser.awaitText("job-slowest", "input 77\\s");
    browser.saveScreenshots("job");
    String title = browser.textOf("panel-title");
    browser.click("//button[@id='panel-close']");

    browser.enter("find-id", title.replace("Job ", ""));
    browser.awaitText("panel-title", title);
    browser.click("//button[@id='panel-close']");
  }

  @Test
  @Order(4)
  void thePageShowsActorsWithTheirQueuedCallsAndChildJvms() {
    browser.awaitText("actors", "Account\\s+node-\\d\\s+1\\s+7\\s+dev");
    browser.awaitText("children", "node-\\d\\s+\\d+\\s+[0-9.]+ MiB of [0-9.]+ [MG]iB\\s+t-");

    browser.click("//div[@id='children']//a");
    browser.awaitText("panel-body", "(?s)running lambda in Lists\\s.* so far");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  @Order(5)
  void anObserverSeesTheFailuresWithoutTheDataOfUsersAndIsToldWhy() throws IOException {
    Browser observer = openBrowser("observer");
    observer.open(url);
    String task = taskIn(observer, "input 4005\\s+IllegalArgumentException");
    assertThat(observer.textOf("failures")).contains("need the role debug");

    observer.click(
        "//div[@id='failures']//tr[contains(., 'input 4005')]//a[contains(., 'orders')]");
    observer.awaitText("job-failures", "(?s)need the role debug.*input 4005");
    String job = observer.textOf("panel-title").replace("Job ", "");
    observer.open(url + "#" + task);
    observer.awaitText("panel-body", "(?s)IllegalArgumentException.*need the role debug.*Replay");
    observer.saveScreenshots("observer");

    for (String route :
        List.of("overview", "trace", "task?id=" + task, "job?id=" + job, "failures?job=" + job)) {
      assertThat(observer.fetch("api/" + route)).contains("orders").doesNotContain("secret");
    }
    assertThat(observer.errors()).isEmpty();
    opened.remove(observer);
    observer.close();
  }

  @Test
  @Order(6)
  void aWorkerIsSlowOnlyIfTheSameCodeTakesLongerOnIt() {
    String slowWorkers =
        """
        const bars = (node, checksum, millis) => Array.from({ length: 5 }, (_, index) => ({
          node, checksum, millis, task: `t-1-${index}`, computation: "lambda in Two", state: "completed", elements: 1,
        }));
        const all = [...bars("node-1", 1, 100), ...bars("node-2", arguments[0], 1000)];
        return import("./slow.js").then((slow) => JSON.stringify([...slow.findSlowWorkers(all).factors]));
        """;

    assertThat(browser.evaluate(slowWorkers, 1)).isEqualTo("[[\"node-2\",10]]");
    assertThat(browser.evaluate(slowWorkers, 2)).isEqualTo("[]");
  }

  @Test
  @Order(7)
  void aFailureAndItsJobOutlastTheirWorker() throws IOException {
    Files.createFile(installation.work().resolve("go"));
    program.awaitExit(0);
    browser.open(url);
    browser.awaitText(
        "failures", "The list is incomplete: it has the latest 300 of 41\\d failures");
    browser.click("//div[@id='jobs']//a[. = '400']");
    browser.awaitText("job-download", "Download");
    String link = browser.evaluate("return document.getElementById('job-download').href;");
    JsonNode all = new ObjectMapper().readTree(browser.fetch(link));
    assertThat(all.path("failures").findValuesAsText("name")).hasSize(400).doesNotHaveDuplicates();
    assertThat(all.path("incomplete")).isEmpty();
    browser.click("//button[@id='panel-close']");

    browser.click("//div[@id='jobs']//a[. = '10']");
    assertThat(browser.awaitText("job-failures", "input 4005")).doesNotContain("input 1399");
    browser.click("//div[@id='job-failures']//tr[contains(., 'input 4005')]//a");
    String worker =
        browser
            .awaitText("panel-body", "Failure on")
            .replaceFirst("(?s).*Failure on node-(\\d).*", "$1");

    long pid =
        new ObjectMapper()
            .readTree(installation.work().resolve("cusinart-data/cluster.json").toFile())
            .at("/nodes/" + (Integer.parseInt(worker) - 1) + "/pid")
            .asLong();
    assertThat(ProcessHandle.of(pid).orElseThrow().destroyForcibly()).isTrue();

    browser.awaitText("panel-body", "(?s)secret 4005.*node-\\d (had the task|no longer has)");
    browser.awaitText("jobs", "(?s)4,600 of 5,000.*4,990 of 5,000");
  }
}
