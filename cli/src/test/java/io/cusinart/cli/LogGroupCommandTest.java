package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.cusinart.log.ConsumerGroup;
import io.cusinart.log.LogProcessor;
import io.cusinart.log.Retention;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code cusinart log group} with a real node in this process. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LogGroupCommandTest extends CommandFixture {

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
  void createOrders() {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> log("list") == 0);
    CommitLog orders = createWith("orders", "1", "2", "3");
    Stages.join(orders.group("billing").commit(1));
    Stages.join(orders.group("done").commit(3));
  }

  @AfterAll
  void stopNode() {
    logs.close();
    node.close();
  }

  private int log(String command) {
    return run(("log " + command + " --at " + node.self().address()).split(" ", -1));
  }

  private String outputOf(String command) {
    assertThat(log(command)).as(err).isZero();
    return out.strip();
  }

  private CommitLog createWith(String name, String... texts) {
    CommitLog log = logs.create(name);
    Stages.join(log.append(Stream.of(texts).map(CommitLogRecord::of).toList()));
    return log;
  }

  private LogProcessor parseNumbers(ConsumerGroup group) {
    return group.process(node.engine(), (record, _) -> "" + Integer.parseInt(record.text()));
  }

  @Test
  void processorContinuesAfterTheRecordThatWasSkippedOnce() {
    CommitLog parsed = logs.create("parsed");
    ConsumerGroup group = createWith("poisoned", "1", "x", "3").group("g").resultsTo(parsed);
    assertThatThrownBy(parseNumbers(group)::awaitEnd).hasMessageContaining("at offset 1");

    assertThat(outputOf("group skip g 1 --log poisoned"))
        .isEqualTo("group g: offset 2, lag 1, no processor works (was at 1)");
    assertThat(log("group skip g 1 --log poisoned")).isOne();

    try (LogProcessor processor = parseNumbers(group)) {
      processor.awaitEnd();
    }
    assertThat(Stages.join(parsed.read(0, 10)))
        .map(CommitLogRecord::text)
        .containsExactly("1", "3");
  }

  @Test
  void workingGroupIsShownAndCannotBeChanged() {
    ConsumerGroup group = createWith("busy", "1", "2").group("g");
    try (LogProcessor processor = parseNumbers(group)) {
      processor.awaitEnd();

      assertThat(outputOf("group show g --log busy"))
          .isEqualTo("group g: offset 2, lag 0, a processor works");
      assertThat(outputOf("list")).contains("group g: offset 2, lag 0, a processor works");
      for (String change : List.of("set g 0", "set g 0 --create", "delete g")) {
        assertThat(log("group " + change + " --log busy")).isOne();
        assertThat(err).hasLineCount(1).contains("stop it first");
      }
    }

    assertThat(outputOf("group show g --log busy --json"))
        .isEqualTo("{\"name\":\"g\",\"offset\":2,\"lag\":0,\"active\":false}");
  }

  @Test
  void groupIsCreatedMovedAndDeleted() {
    ConsumerGroup group = createWith("moved", "1", "2", "3").group("g");

    assertThat(outputOf("group set g next --create --log moved")).contains("offset 3, lag 0");
    assertThat(outputOf("group set g first --log moved")).contains("offset 0, lag 3", "was at 3");
    assertThat(outputOf("group set g 2 --log moved")).contains("offset 2, lag 1");
    assertThat(Stages.join(group.position()).offset()).isEqualTo(2);

    assertThat(outputOf("group delete g --log moved")).isEqualTo("deleted group g at offset 2");
    assertThat(log("group show g --log moved")).isOne();
  }

  @Test
  void groupThatRetentionHasPassedSkipsTheOldestRecord() {
    CommitLog log = createWith("expiring", "1", "2");
    Stages.join(log.group("g").commit(0));
    logs.create("expiring", Retention.ofAge(Duration.ofMillis(1)));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Stages.join(log.describe()).first() == 2);
    Stages.join(logs.create("expiring", Retention.UNLIMITED).append("", "3"));

    assertThat(outputOf("group show g --log expiring")).contains("lag 1, 2 expired unread");
    assertThat(log("group set g 1 --log expiring")).isOne();
    assertThat(outputOf("group skip g 2 --log expiring")).contains("offset 3, lag 0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          show billing --log oders           | there is no log [oders]; the logs are
          show billing                       | [default] has no group [billing]; did you mean --log orders?
          show biling --log orders           | [orders] has no group [biling]; its groups are billing, done
          set biling 0 --log orders          | has no group [biling]
          skip biling 0 --log orders         | has no group [biling]
          delete biling --log orders         | has no group [biling]
          set new 0                          | it has none
          set a/b 0 --create --log orders    | the name of a group must be
          set billing 4 --log orders         | must be 0 to 3, first or next, but is [4]
          set billing -1 --log orders        | but is [-1]
          set billing last --log orders      | but is [last]
          set billing 99999999999999999999 --log orders | but is [99999999999999999999]
          skip billing 2 --log orders        | is at offset 1, and can skip only that record, not 2
          skip done 3 --log orders           | has no record to skip
          """)
  void mistakeGetsOneLineAndChangesNothing(String command, String message) {
    String before = outputOf("list");

    assertThat(log("group " + command)).isOne();

    assertThat(err).hasLineCount(1).contains(message);
    assertThat(outputOf("list")).isEqualTo(before);
  }
}
