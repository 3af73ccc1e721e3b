package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.sharding.BackupFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Copies running logs into a {@link BackupFile}. Its pieces are JSON: the names of the logs, and
 * then for each log its description and its pages. Not thread-safe; blocks.
 */
final class LogBackup {

  static final BackupFile FORMAT = new BackupFile("log");

  /**
   * The number of times that a copy moves on to the new end of its log, which may never stop
   * growing.
   */
  private static final int MAX_EXTENSIONS = 3;

  private final LogTarget target;
  private final Consumer<String> warnings;
  private final List<JsonNode> copied = new ArrayList<>();

  private LogBackup(LogTarget target, Consumer<String> warnings) {
    this.target = target;
    this.warnings = warnings;
  }

  /** Copies the log of {@code --log}, or all logs. Returns their descriptions. */
  static List<JsonNode> write(LogTarget target, Path file, Consumer<String> warnings) {
    var backup = new LogBackup(target, warnings);
    var _ = FORMAT.write(file, backup::copyAll);
    return backup.copied;
  }

  /**
   * Copies the logs of these descriptions with the groups in them, and no record beyond the end
   * that each states. Returns the descriptions of the copies.
   */
  static List<JsonNode> write(
      LogTarget target, Path file, List<ObjectNode> logs, Consumer<String> warnings) {
    var backup = new LogBackup(target, warnings);
    var _ =
        FORMAT.write(
            file,
            pieces -> {
              pieces.accept(contentsOf(logs));
              logs.forEach(each -> backup.copyRecords(each.deepCopy(), 0, pieces));
            });
    return backup.copied;
  }

  private JsonNode get(List<String> path) {
    return target.retry(false, () -> target.get(path, Map.of()));
  }

  private void copyAll(BackupFile.Pieces pieces) {
    target.namedLog().ifPresent(name -> get(LogTarget.pathOf(name)));
    List<JsonNode> logs =
        target.listLogs().values().stream()
            .filter(each -> target.namedLog().map(nameOf(each)::equals).orElse(true))
            .toList();
    pieces.accept(contentsOf(logs));
    logs.forEach(each -> copy(each, pieces));
  }

  private static byte[] contentsOf(List<? extends JsonNode> logs) {
    ObjectNode contents = LogTarget.object();
    logs.stream().map(LogBackup::nameOf).forEach(contents.putArray("logs")::add);
    return bytesOf(contents);
  }

  private static String nameOf(JsonNode log) {
    return log.path("name").asText();
  }

  private static byte[] bytesOf(JsonNode piece) {
    return piece.toString().getBytes(UTF_8);
  }

  /**
   * Copies one log up to its present end. That is later than the offsets of all groups, so the
   * backup has the results of all records that a processor has committed in it.
   */
  private void copy(JsonNode listed, BackupFile.Pieces pieces) {
    ObjectNode log = LogTarget.object();
    JsonNode now = get(LogTarget.pathOf(nameOf(listed)));
    if (!now.path("logId").equals(listed.path("logId"))) {
      throw LogFailure.createdAgain(nameOf(listed)).toRuntimeFailure();
    }
    now.forEachEntry(log::set);
    log.set("groups", listed.path("groups"));
    copyRecords(log, MAX_EXTENSIONS, pieces);
  }

  private void copyRecords(ObjectNode log, int maxExtensions, BackupFile.Pieces pieces) {
    var reader = RecordConsumer.of(target, log);
    long end = log.path("next").asLong();
    long oldest = log.path("first").asLong();
    long offset = oldest;
    int extensions = 0;
    pieces.mark();
    pieces.accept(bytesOf(log));
    while (offset < end) {
      try {
        JsonNode page = reader.read(offset, end - offset, false);
        pieces.accept(bytesOf(page));
        offset = page.path("next").asLong();
      } catch (RuntimeFailure.Invalid refused) {
        // Retention has passed the copy, and a log has no gaps.
        offset = reader.oldestAfter(offset, refused);
        if (extensions++ < maxExtensions) {
          end = get(LogTarget.pathOf(reader.name())).path("next").asLong();
        }
        offset = Math.min(end, offset);
        pieces.reset();
        pieces.accept(bytesOf(log.put("first", offset).put("next", end)));
      }
    }
    long first = log.path("first").asLong();
    if (first > oldest) {
      warnings.accept(
          "retention has overtaken the backup of [%s], which lacks the %s records from offset %s to %s; to save them all, raise the retention during a backup"
              .formatted(reader.name(), first - oldest, oldest, first - 1));
    }
    copied.add(log);
  }
}
