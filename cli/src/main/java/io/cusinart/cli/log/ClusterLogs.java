package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The part of the logs in the backup and restore of a cluster. Not thread-safe; blocks. */
public final class ClusterLogs implements AutoCloseable {

  /** The advice once a log has other records, which its processors may have counted already. */
  public static final String START_OVER =
      "restore into a new cluster, and start producers and processors afterwards";

  private final LogTarget target;

  /**
   * Creates the access to the logs.
   *
   * @param connector opens a client of a node that serves them, at first and after each failure
   */
  public ClusterLogs(Supplier<OperatorClient> connector) {
    this.target = new LogTarget(connector);
  }

  /** Returns the name of a log that has had a record. */
  public Optional<String> findUsed() {
    return target.listLogs().values().stream()
        .filter(each -> each.path("next").asLong() > 0)
        .map(each -> each.path("name").asText())
        .findFirst();
  }

  /**
   * Reads the offsets of the groups. Returns the function that copies the records into a file once
   * the other stores are copied, and returns its report as lines.
   */
  public Function<Path, List<String>> beginBackup() {
    var cut = new BackupCut(target.listLogs());
    return file -> finishBackup(cut, file);
  }

  private List<String> finishBackup(BackupCut cut, Path file) {
    Map<String, JsonNode> earlier = target.listLogs();
    List<ObjectNode> selected = cut.select(earlier, target.listLogs(), this::isOutput);
    var report = new ArrayList<String>();
    List<JsonNode> copies = LogBackup.write(target, file, selected, report::add);
    Map<String, JsonNode> now = target.listLogs();
    for (JsonNode each : copies) {
      cut.checkRetention(each, now);
      report.add("saved " + describe(each));
    }
    return report;
  }

  private boolean isOutput(JsonNode log) {
    return RecordConsumer.of(target, log)
        .read(log.path("next").asLong() - 1, 1, false)
        .at("/records/0/headers")
        .findValuesAsText("name")
        .contains("source-offset");
  }

  private static String describe(JsonNode log) {
    return "the log %s with %s records"
        .formatted(
            log.path("name").asText(), log.path("next").asLong() - log.path("first").asLong());
  }

  /**
   * Checks that no processor waits at an empty log, of which it would repeat every restored record.
   * A commit of 0 changes nothing there, and is refused while a processor holds the group's lease.
   *
   * @throws RuntimeFailure.Invalid if one does
   */
  public void requireNoProcessor() {
    for (JsonNode log : target.listLogs().values()) {
      if (log.path("next").asLong() == 0) {
        var reader = RecordConsumer.of(target, log);
        RestorePlan.groupsOf(log).keySet().forEach(group -> reader.commit(group, 0, false));
      }
    }
  }

  /**
   * Restores the logs of a file in their order.
   *
   * @param finished the number of logs that an earlier attempt has finished, which may be in use
   * @param onFinished receives the report of each further log as lines
   * @throws RuntimeFailure.Invalid if another client has appended to one of those, or processes it
   */
  public void restore(Path file, int finished, Consumer<List<String>> onFinished) {
    LogRestore.readRest(
        target,
        file,
        finished,
        report -> {
          var lines = new ArrayList<>(report.notes());
          lines.addFirst("restored " + describe(report.log()));
          onFinished.accept(lines);
        });
  }

  @Override
  public void close() {
    target.close();
  }
}
