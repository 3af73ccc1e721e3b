package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.log.internal.machine.LogLineage;
import io.cusinart.sharding.BackupFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Restores the logs of a {@link LogBackup} with their offsets, after {@link RestoreCheck} has
 * compared all of them. Its steps are ordered so that a restore which was interrupted after any of
 * them can be repeated. Not thread-safe; blocks.
 */
final class LogRestore {

  /**
   * The result for one log.
   *
   * @param log its description afterwards
   * @param wasComplete true if it had all records before
   * @param notes the groups that a complete log has got back, and what differs from the backup
   */
  record Report(JsonNode log, boolean wasComplete, List<String> notes) {}

  private final LogTarget target;
  private final Map<String, RestorePlan> plans;
  private final Consumer<Report> listener;
  private final Set<String> changed = new LinkedHashSet<>();
  private final Set<String> finished = new LinkedHashSet<>();

  /** The advice if another producer has appended to a log. */
  private final String advice;

  private LogRestore(
      LogTarget target, Map<String, RestorePlan> plans, Consumer<Report> listener, String advice) {
    this.advice = advice;
    this.target = target;
    this.plans = plans;
    this.listener = listener;
  }

  /**
   * Restores all logs of a file, and reports each when it is finished. {@code --log} selects one of
   * several logs, or renames the only one.
   *
   * @throws RuntimeFailure.Indeterminate if it fails after it may have changed a log
   */
  static void read(LogTarget target, Path file, Consumer<Report> listener) {
    var _ =
        LogBackup.FORMAT.open(
            file,
            contents ->
                new LogRestore(
                        target, check(target, contents), listener, "stop it, and delete the log")
                    .run(contents));
  }

  /**
   * Restores the logs of a file as a part of a cluster's backup, and reports each when it is
   * finished.
   *
   * @param finished the number of logs that an earlier attempt has reported, which are left alone
   */
  static void readRest(LogTarget target, Path file, int finished, Consumer<Report> listener) {
    var _ =
        LogBackup.FORMAT.open(
            file,
            contents -> {
              Map<String, RestorePlan> plans = RestoreCheck.planRest(target, contents, finished);
              var restore = new LogRestore(target, plans, listener, ClusterLogs.START_OVER);
              var _ =
                  BackupReader.read(
                      contents, Optional.empty(), BackupReader.skipping(finished, restore::begin));
            });
  }

  private static Map<String, RestorePlan> check(LogTarget target, BackupFile.Contents contents) {
    try {
      return RestoreCheck.plan(target, contents);
    } catch (RuntimeFailure.Indeterminate unanswered) {
      throw new RuntimeFailure.Invalid(unanswered.getMessage() + "; nothing was changed");
    }
  }

  private void run(BackupFile.Contents contents) {
    try {
      var _ = BackupReader.read(contents, target.namedLog(), this::begin);
    } catch (RuntimeFailure | UncheckedIOException failure) {
      if (changed.isEmpty()) {
        throw new RuntimeFailure.Invalid(failure.getMessage() + "; nothing was changed");
      }
      throw new RuntimeFailure.Indeterminate(failure.getMessage() + "; " + describeProgress());
    }
  }

  private String describeProgress() {
    List<String> whole = changed.stream().filter(finished::contains).toList();
    List<String> partial = changed.stream().filter(each -> !finished.contains(each)).toList();
    return (whole.isEmpty() ? "" : "restored " + RestoreCheck.abbreviate(whole) + "; ")
        + (partial.isEmpty() ? "" : RestoreCheck.abbreviate(partial) + " may be restored in part; ")
        + "no other log was changed; restore again to continue";
  }

  private Consumer<List<JsonNode>> begin(String name, JsonNode saved) {
    RestorePlan plan = plans.get(name);
    if (plan == null || !plan.saved().equals(saved)) {
      throw new RuntimeFailure.Invalid("the backup file was replaced during the restore");
    }
    var log = new OneLog(plan);
    log.begin();
    return log::add;
  }

  /** The restore of one log. */
  private final class OneLog {

    private final RestorePlan plan;
    private final String name;
    private final RecordProducer writer;

    /** The latest description of the log. */
    private JsonNode log;

    /** The end of the records that are known to be in the log. */
    private long offset;

    OneLog(RestorePlan plan) {
      this.plan = plan;
      this.name = plan.name();
      this.writer = new RecordProducer(target, name, this::onAppended);
      this.log = plan.live();
      this.offset = plan.start();
    }

    void begin() {
      if (!plan.isComplete()) {
        prepare();
      }
      if (offset == plan.end()) {
        finish();
      }
    }

    private void prepare() {
      if (log.isMissingNode()) {
        put(LogTarget.object());
      } else {
        log = describe();
      }
      if (log.path("next").asLong() != plan.live().path("next").asLong()
          || (plan.live().has("logId") && !plan.live().path("logId").equals(log.path("logId")))) {
        throw changedByAnother();
      }
      ObjectNode settings = plan.settings();
      if (offset < plan.end()) {
        settings.retain(RestorePlan.SEGMENT_BYTES);
      }
      plan.lineage().ifPresent(lineage -> settings.put(LogLineage.FIELD, lineage));
      configure(plan.isBlank() && offset > 0 ? settings.put("startAt", offset) : settings);
    }

    void add(List<JsonNode> page) {
      List<JsonNode> lacking =
          page.stream().filter(each -> each.path("offset").asLong() >= offset).toList();
      if (lacking.isEmpty()) {
        return;
      }
      // Retention is set late, so that it deletes no records meanwhile, but before the log is
      // complete, since a repeated restore changes no setting of a complete log.
      if (offset + lacking.size() == plan.end()) {
        configure(plan.settings());
      }
      change(() -> {
        lacking.forEach(writer::add);
        writer.flush();
      });
      if (offset == plan.end()) {
        finish();
      }
    }

    private void onAppended(long first, int count) {
      changed.add(name);
      if (first != offset) {
        throw new RuntimeFailure.Invalid(
            "another producer has appended to [%s] during the restore; %s".formatted(name, advice));
      }
      offset += count;
    }

    private RuntimeFailure changedByAnother() {
      return new RuntimeFailure.Invalid(
          "another client has changed [%s] since it was compared; stop its producers"
              .formatted(name));
    }

    private void finish() {
      // Consumers may have committed since the comparison.
      JsonNode current =
          plan.saved().path("groups").isEmpty() ? describe() : target.listLogs().get(name);
      if (current == null || !current.path("logId").equals(log.path("logId"))) {
        throw changedByAnother();
      }
      var reader = RecordConsumer.of(target, current);
      var notes = new ArrayList<>(plan.differences(current));
      plan.commits(current)
          .forEach((group, committed) -> {
            change(() -> reader.commit(group, committed, false));
            if (plan.isComplete()) {
              notes.add(
                  "[%s] has its group [%s] again, at offset %s".formatted(name, group, committed));
            }
          });
      finished.add(name);
      ObjectNode described = LogTarget.object();
      current.forEachEntry(described::set);
      listener.accept(new Report(described.without("groups"), plan.isComplete(), notes));
    }

    private JsonNode describe() {
      return target.retry(false, () -> target.get(LogTarget.pathOf(name), Map.of()));
    }

    private void configure(ObjectNode settings) {
      if (!settings.isEmpty()) {
        put(settings);
      }
    }

    private void put(ObjectNode settings) {
      change(() ->
          log = target.retry(false, () -> target.change("put", LogTarget.pathOf(name), settings)));
    }

    /** Sends a request, and counts the log as changed unless it was certainly refused. */
    private void change(Runnable request) {
      try {
        request.run();
        changed.add(name);
      } catch (RuntimeFailure.Indeterminate unknown) {
        changed.add(name);
        throw unknown;
      }
    }
  }
}
