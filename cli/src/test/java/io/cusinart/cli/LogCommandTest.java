package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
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

  @Test
  void printedRecordsAreProducedWithKeysHeadersAndTimestamps() {
    Stages.join(logs.create("printed").append(variedRecords()));
    logs.create("parsed");
    log("consume --log printed --json");
    String printed = out;

    assertThat(log("produce --log parsed --records", printed + "{\"valeu\":\"\"}\n")).isOne();

    assertThat(err).contains("line 4", "[valeu]");
    assertThat(readAll("parsed")).isEqualTo(readAll("printed"));
    assertThat(log("produce --log parsed --json", printed.lines().findFirst().orElseThrow()))
        .isZero();
    assertThat(err).contains("use --records");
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
