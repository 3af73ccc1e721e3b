package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogRecord;
import io.cusinart.log.CommitLogs;
import io.cusinart.log.Retention;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** {@code cusinart log} with a real node in this process. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
@ResourceLock(Resources.SYSTEM_PROPERTIES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LogCommandTest extends CommandFixture {

  private final Cusinart node = startNode();
  private final CommitLogs logs = CommitLogs.open(node.services());

  private static Cusinart startNode() {
    Config config =
        ConfigFactory.parseMap(Map.of("cusinart.log-service.port", 0))
            .withFallback(ConfigFactory.load());
    return Cusinart.start(
        NodeSettings.defaults().withName("a").withPort(0),
        Extensions.NONE.withPlugins(
            PluginOptions.DEFAULT.withConfig(config).withServices(List.of("log"))));
  }

  @BeforeAll
  void awaitShards() {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> log("list") == 0);
  }

  @AfterAll
  void stopNode() {
    logs.close();
    node.close();
  }

  private String[] words(String command) {
    return ("log " + command + " --at " + node.self().address()).split(" ", -1);
  }

  private int log(String command) {
    return run(words(command));
  }

  private int log(String command, String input) {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
    try {
      return log(command);
    } finally {
      System.setIn(before);
    }
  }

  private CommitLog createWith(String name, int count, String prefix) {
    CommitLog log = logs.create(name);
    Stages.join(
        log.append(
            IntStream.range(0, count).mapToObj(i -> CommitLogRecord.of(prefix + i)).toList()));
    return log;
  }

  @Test
  void consumedValuesKeepTheirControlCharacters() {
    var _ = createWith("colored", 1, "\u001b[1m\r\u009b");

    assertThat(log("consume --log colored")).as(err).isZero();
    assertThat(out).isEqualTo("\u001b[1m\r\u009b0\n");
  }

  /** Returns records with every kind of content, the last of the largest size. */
  private static List<CommitLogRecord> variedRecords() {
    byte[] largest = new byte[1 << 20];
    new Random(1).nextBytes(largest);
    return List.of(
        new CommitLogRecord(
            0, new byte[0], null, List.of(new CommitLogRecord.Header("é", null)), -5),
        CommitLogRecord.of("").withHeader("h", "1").withHeader("h", "\n"),
        new CommitLogRecord(0, new byte[60_000], largest, List.of(), 1_700_000_000_000L));
  }

  private List<CommitLogRecord> readAll(String name) {
    CommitLog log = logs.get(name);
    long first = Stages.join(log.describe()).first();
    var all = new ArrayList<CommitLogRecord>();
    for (boolean more = true; more; ) {
      more = all.addAll(Stages.join(log.read(first + all.size(), 500)));
    }
    return all;
  }

  @Test
  void backupRestoresOffsetsRecordsSettingsAndGroups(@TempDir Path directory) throws IOException {
    CommitLog source = createWith("source", 5, "expires ");
    Stages.join(source.group("late").commit(2));
    logs.create("source", Retention.ofAge(Duration.ofMillis(1)));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Stages.join(source.describe()).first() == 5);
    log("create --log source --retain-millis 86400000 --retain-bytes 9000000 --segment-bytes 4096");
    Stages.join(source.append(variedRecords()));
    Stages.join(source.group("g").commit(7));
    Path file = directory.resolve("source.backup");

    assertThat(log("backup --log source " + file)).as(err).isZero();
    assertThat(log("restore --log copy " + file)).as(err).isZero();

    assertThat(out).contains("restored copy with 3 records");
    assertThat(readAll("copy")).hasSize(3).isEqualTo(readAll("source"));
    log("list --json");
    assertThat(out)
        .contains(
            "\"copy\",\"segmentBytes\":4096,\"retainBytes\":9000000,\"retainMillis\":86400000");
    for (String group : List.of("late", "g")) {
      assertThat(Stages.join(logs.get("copy").group(group).position()))
          .isEqualTo(Stages.join(source.group(group).position()));
    }

    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, whole.length - 1));
    assertThat(log("restore --log cut " + file)).isOne();
    assertThat(logs.list()).noneMatch(each -> each.name().equals("cut"));
  }

  @Test
  void restoredLogNamesTheBackupsFromWhichItDescends(@TempDir Path directory) {
    createWith("heir", 3, "r");
    Path file = directory.resolve("heir.backup");
    var lineage = new ArrayList<String>();
    for (int end = 3; end < 5; end++) {
      assertThat(log("backup --json --log heir " + file)).as(err).isZero();
      lineage.add(out.replaceAll("(?s).*\"logId\":(\\d+).*", "$1:" + end));
      logs.delete("heir");

      assertThat(log("restore --json " + file)).as(err).isZero();

      assertThat(out).contains("\"restoredFrom\":\"" + String.join(",", lineage) + "\"");
      Stages.join(logs.get("heir").append("k", "more"));
    }
  }

  @Test
  void restoreContinuesAPartialCopyAndNeverMixesLogs(@TempDir Path directory) {
    createWith("whole", 30, "r");
    Path file = directory.resolve("all.backup");
    assertThat(log("backup " + file)).as(err).isZero();
    assertThat(out).contains("saved default with 0", "saved whole with 30");
    List<CommitLogRecord> expected = readAll("whole");

    logs.delete("whole");
    createWith("whole", 3, "other");
    assertThat(log("restore --log whole " + file)).isOne();
    assertThat(err).contains("has other records");
    assertThat(readAll("whole")).hasSize(3);

    logs.delete("whole");
    createWith("whole", 12, "r");
    assertThat(log("restore " + file)).as(err).isZero();
    assertThat(readAll("whole")).isEqualTo(expected);
    assertThat(log("restore --log none " + file)).isOne();
    assertThat(err).contains("has no log [none]");
  }

  /** Deletes the logs of other tests, and backs up three logs with a group and a retention. */
  private Path backUpThreeLogs(Path directory) {
    logs.list().stream()
        .filter(each -> !each.name().equals("default"))
        .forEach(each -> logs.delete(each.name()));
    for (String each : List.of("audit", "orders", "zips")) {
      Stages.join(createWith(each, 20, each).group("g").commit(10));
      logs.create(each, Retention.ofAge(Duration.ofDays(1)));
    }
    Path file = directory.resolve("all.backup");
    assertThat(log("backup " + file)).as(err).isZero();
    return file;
  }

  private String listing() {
    assertThat(log("list")).as(err).isZero();
    return out;
  }

  @Test
  void refusedRestoreChangesNothingAndNamesTheWayToTheMissingLog(@TempDir Path directory) {
    Path file = backUpThreeLogs(directory);
    logs.delete("audit");
    Stages.join(logs.get("orders").group("g").commit(20));
    Stages.join(logs.get("zips").append("k", "later"));
    String before = listing();

    assertThat(log("restore " + file)).isOne();

    assertThat(err).contains("[zips] has other records", "nothing was changed", "--log audit");
    assertThat(listing()).isEqualTo(before);
    assertThat(log("restore --log audit " + file)).as(err).isZero();
    assertThat(readAll("audit")).hasSize(20);
    assertThat(listing()).endsWith(before.substring(before.indexOf("default:")));
  }

  @Test
  void restoreKeepsTheGroupsAndSettingsOfLogsThatAreThere(@TempDir Path directory) {
    Path file = backUpThreeLogs(directory);
    Stages.join(logs.get("audit").group("g").commit(20));
    log("create --log audit --retain-millis 0");
    Stages.join(logs.get("orders").group("g").commit(3));
    logs.delete("zips");
    Stages.join(createWith("zips", 15, "zips").group("g").commit(12));
    log("create --log zips --retain-millis 999000000");

    assertThat(log("restore " + file)).as(err).isZero();

    assertThat(out).contains("kept audit with 20", "kept orders", "restored zips with 20");
    assertThat(err).contains("[audit] keeps retainMillis 0", "group [g] at offset 3");
    assertThat(listing().replaceAll(", \\d+ bytes", "").lines())
        .containsSubsequence(
            "audit: first 0, next 20",
            "  group g: offset 20, lag 0",
            "  group g: offset 3, lag 17",
            "zips: first 0, next 20, retains 999000000 ms",
            "  group g: offset 12, lag 8");
  }

  @Test
  void restoreThatFailsMidwaySaysWhatItHasChangedAndCanBeRepeated(@TempDir Path directory) {
    Path file = backUpThreeLogs(directory);
    String original = listing();
    List.of("audit", "orders", "zips").forEach(logs::delete);
    logs.create("orders");
    var printed =
        new StringWriter() {
          @Override
          public void write(String text, int from, int length) {
            logs.delete("orders");
            createWith("orders", 1, "orders");
          }
        };
    var errors = new StringWriter();

    assertThat(
            Main.run(words("restore " + file), new PrintWriter(printed), new PrintWriter(errors)))
        .isEqualTo(3);

    assertThat(errors.toString()).contains("changed [orders]", "restored [audit]; no other log");
    assertThat(listing()).doesNotContain("zips");
    assertThat(log("restore " + file)).as(err).isZero();
    assertThat(listing().replaceAll("\\d+ bytes", ""))
        .isEqualTo(original.replaceAll("\\d+ bytes", ""));
  }

  /** Passes requests on to the node, and runs an action before the first read of records. */
  private record Relay(OperatorClient node, Runnable action, AtomicBoolean done)
      implements Admin.Handler {

    @Override
    public boolean changes(String verb) {
      return false;
    }

    @Override
    public CompletionStage<String> handle(Admin.Command command) {
      return CompletableFuture.supplyAsync(
          () -> {
            if (command.json().contains("records") && !done.getAndSet(true)) {
              action.run();
            }
            return node.query("log", command.verb(), command.json(), Duration.ofMinutes(1));
          },
          Thread::startVirtualThread);
    }
  }

  @Test
  void backupThatRetentionOvertakesSavesTheLaterRecordsAndNamesTheLostOnes(
      @TempDir Path directory) {
    CommitLog busy = createWith("busy", 5, "old");
    Runnable overtake =
        () -> {
          logs.create("busy", Retention.ofAge(Duration.ofMillis(1)));
          Awaitility.await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> Stages.join(busy.describe()).first() == 5);
          logs.create("busy", Retention.ofAge(Duration.ofDays(1)));
          createWith("busy", 7, "new");
        };
    Path file = directory.resolve("busy.backup");
    try (var relay = Cusinart.start(NodeSettings.defaults().withName("relay").withPort(0));
        var client = OperatorClient.of(node.self().address(), NodeSettings.defaults())) {
      relay.services().admin().register("log", new Relay(client, overtake, new AtomicBoolean()));

      assertThat(run("log", "backup", "--log=busy", "--at=" + relay.self().address(), "" + file))
          .as(err)
          .isZero();
    }

    assertThat(out).contains("saved busy with 7 records");
    assertThat(err).contains("lacks the 5 records from offset 0 to 4");
    assertThat(log("restore --log busy-copy " + file)).as(err).isZero();
    assertThat(readAll("busy-copy")).isEqualTo(readAll("busy"));
  }

  @Test
  void printedRecordsAreProducedWithKeysHeadersAndTimestamps() {
    Stages.join(logs.create("printed").append(variedRecords()));
    logs.create("parsed");
    log("consume --log printed --json");
    String printed = out;

    assertThat(log("produce --log parsed --records", printed + "{\"valeu\":\"\"}\n")).isEqualTo(3);

    assertThat(err).contains("line 4", "[valeu]", "the first 3 records were appended");
    assertThat(log("produce --log parsed --records", "{\"value\":\"user-42\"}")).isOne();
    assertThat(readAll("parsed")).isEqualTo(readAll("printed"));
    assertThat(log("produce --log parsed --json", printed.lines().findFirst().orElseThrow()))
        .isZero();
    assertThat(err).contains("use --records");
    assertThat(log("produce --log parsed --records", "{\"keyText\":\"k\",\"text\":\"é\"}"))
        .isZero();
    assertThat(readAll("parsed").getLast().text()).isEqualTo("é");
  }

  @Test
  void namesThatEndWithZerosAreRefusedAsLinesAndStoredUnchangedAsBinary() {
    String names = ".\0./ab\0./note\0";
    logs.create("names");

    assertThat(log("produce --log names", names)).isOne();
    assertThat(err).contains("zero byte", "--binary").hasLineCount(1);
    assertThat(log("produce --log names --binary", names)).isZero();
    assertThat(readAll("names")).singleElement().matches(each -> each.text().equals(names));
  }

  @Test
  void groupCommitsOnlyWhatWasPrinted() {
    CommitLog jobs = createWith("jobs", 100, "");
    assertThat(log("consume --log jobs --group g --follow --max 2")).isZero();
    assertThat(out.lines()).containsExactly("0", "1");

    var closed = new PrintWriter(new StringWriter());
    closed.close();
    var errors = new StringWriter();
    assertThat(Main.run(words("consume --log jobs --group g"), closed, new PrintWriter(errors)))
        .isOne();

    assertThat(errors.toString()).contains("closed or full", "offset 2");
    assertThat(Stages.join(jobs.group("g").position()).offset()).isEqualTo(2);
  }

  @Test
  void followerEndsWithoutACommitIfItsLogIsCreatedAgainWhileItPrints() {
    createWith("feed", 20, "old");
    var printed =
        new StringWriter() {
          @Override
          public void write(String text, int from, int length) {
            super.write(text, from, length);
            logs.delete("feed");
            createWith("feed", 25, "new");
          }
        };
    var errors = new StringWriter();

    int status =
        Main.run(
            words("consume --log feed --group g --follow --max 25"),
            new PrintWriter(printed),
            new PrintWriter(errors));

    assertThat(status).isOne();
    assertThat(errors.toString()).contains("created again");
    assertThat(printed.toString()).contains("old19").doesNotContain("new");
    assertThat(Stages.join(logs.get("feed").group("g").position()).offset()).isZero();
  }
}
