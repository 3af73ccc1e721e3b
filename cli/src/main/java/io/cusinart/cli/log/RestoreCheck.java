package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.sharding.BackupFile;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Compares the logs of a backup with the store, and changes nothing. Not thread-safe; blocks. */
final class RestoreCheck {

  private static final int MAX_NAMES = 10;

  private final LogTarget target;
  private final Map<String, JsonNode> live;
  private final Map<String, RestorePlan> plans = new LinkedHashMap<>();

  /** The logs that cannot be restored, with the reasons. */
  private final Map<String, String> conflicts = new LinkedHashMap<>();

  private RestoreCheck(LogTarget target) {
    this.target = target;
    this.live = target.listLogs();
  }

  /**
   * Returns the plan for each selected log, by its name.
   *
   * @throws RuntimeFailure.Invalid if a log does not hold a beginning of its backup
   */
  static Map<String, RestorePlan> plan(LogTarget target, BackupFile.Contents contents) {
    var check = new RestoreCheck(target);
    int count = BackupReader.read(contents, target.namedLog(), check::begin);
    if (!check.conflicts.isEmpty()) {
      throw check.refusal(count);
    }
    return check.plans;
  }

  /**
   * Returns the plans for the logs that the restore of a cluster has not finished.
   *
   * @param finished the number of logs that it has finished, which may be in use
   * @throws RuntimeFailure.Invalid if another log does not hold a beginning of its backup
   */
  static Map<String, RestorePlan> planRest(
      LogTarget target, BackupFile.Contents contents, int finished) {
    var check = new RestoreCheck(target);
    var _ =
        BackupReader.read(
            contents, Optional.empty(), BackupReader.skipping(finished, check::begin));
    if (!check.conflicts.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "another client has changed %s during the restore; %s"
              .formatted(abbreviate(check.conflicts.keySet()), ClusterLogs.START_OVER));
    }
    return check.plans;
  }

  private Consumer<List<JsonNode>> begin(String name, JsonNode saved) {
    var plan = new RestorePlan(name, saved, live.getOrDefault(name, MissingNode.getInstance()));
    plans.put(name, plan);
    plan.findConflict().ifPresent(reason -> conflicts.put(name, reason));
    return page -> compare(plan, page);
  }

  private void compare(RestorePlan plan, List<JsonNode> page) {
    var reader = RecordConsumer.of(target, plan.live());
    int compared = 0;
    while (compared < page.size() && !conflicts.containsKey(plan.name())) {
      long offset = page.get(compared).path("offset").asLong();
      long count = Math.min(page.size() - compared, plan.start() - offset);
      if (count <= 0) {
        return;
      }
      for (JsonNode each : reader.read(offset, count, false).path("records")) {
        if (!each.equals(page.get(compared++))) {
          conflicts.putIfAbsent(plan.name(), "they differ at offset " + each.path("offset"));
        }
      }
    }
  }

  private RuntimeFailure refusal(int logsInBackup) {
    List<String> names = List.copyOf(conflicts.keySet());
    String first = names.getFirst();
    String others =
        names.size() == 1 ? "" : ", as have " + abbreviate(names.subList(1, names.size()));
    return new RuntimeFailure.Invalid(
        "the log [%s] has other records than its backup (%s)%s; nothing was changed; %s"
            .formatted(first, conflicts.get(first), others, advice(logsInBackup)));
  }

  private String advice(int logsInBackup) {
    List<String> lacking =
        plans.values().stream()
            .filter(each -> !conflicts.containsKey(each.name()) && !each.isComplete())
            .filter(each -> each.end() > 0 || each.live().isMissingNode())
            .map(RestorePlan::name)
            .toList();
    if (lacking.size() == 1) {
      return "to restore only the log that is missing or incomplete, add --log "
          + ShellWords.quote(lacking.getFirst());
    } else if (!lacking.isEmpty()) {
      return "to restore the logs that are missing or incomplete, add --log NAME for one at a time: "
          + abbreviate(lacking);
    }
    return logsInBackup == 1
        ? "restore the backup under another name with --log NAME"
        : "to replace a log and lose its present records, delete it, and restore it with --log NAME";
  }

  /** Lists the first names, and counts the others. */
  static String abbreviate(Collection<String> names) {
    String listed = names.stream().limit(MAX_NAMES).collect(Collectors.joining("], [", "[", "]"));
    return names.size() <= MAX_NAMES
        ? listed
        : listed + " and " + (names.size() - MAX_NAMES) + " more";
  }
}
