package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Restores the logs of a {@link LogBackup} with their offsets. It never changes or deletes a
 * record: a log must be new, or hold a beginning of its backup, as after an interrupted restore.
 * Not thread-safe; blocks.
 */
final class LogRestore {

  private static final JsonMapper JSON = JsonMapper.builder().build();

  /** A failure that another attempt would repeat, so it must not be reported as indeterminate. */
  private static final class RefusalException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RefusalException(String message) {
      super(message, null, false, false);
    }
  }

  private final LogTarget target;
  private final List<JsonNode> restored = new ArrayList<>();
  private List<String> names = List.of();
  private Optional<OneLog> current = Optional.empty();

  private LogRestore(LogTarget target) {
    this.target = target;
  }

  /**
   * Restores all logs of a file, and returns their descriptions. {@code --log} selects one of
   * several logs, or renames the only one.
   */
  static List<JsonNode> read(LogTarget target, Path file) {
    var restore = new LogRestore(target);
    try {
      var _ = LogBackup.FORMAT.restore(file, restore::accept);
    } catch (RefusalException refused) {
      throw new RuntimeFailure.Invalid(String.valueOf(refused.getMessage()));
    }
    return restore.restored;
  }

  private void accept(byte[] bytes) {
    try {
      JsonNode piece = JSON.readTree(bytes);
      if (piece.has("logs")) {
        select(piece.path("logs").valueStream().map(JsonNode::asText).toList());
      } else if (piece.has("name")) {
        current = nameFor(piece.path("name").asText()).map(name -> new OneLog(name, piece));
        current.ifPresent(OneLog::finishIfComplete);
      } else {
        current.ifPresent(log -> log.add(piece.path("records")));
      }
    } catch (IOException _) {
      throw new RefusalException("a piece of the backup is not JSON; use another copy");
    } catch (RuntimeFailure.Invalid refused) {
      throw new RefusalException(refused.getMessage());
    } catch (RuntimeFailure.Unavailable unreachable) {
      throw current.isEmpty() && restored.isEmpty()
          ? new RefusalException(unreachable.getMessage())
          : unreachable;
    }
  }

  private void select(List<String> logs) {
    names = logs;
    if (logs.stream().noneMatch(each -> nameFor(each).isPresent())) {
      throw new RuntimeFailure.Invalid(
          "the backup has no log [%s]; give --log one of %s".formatted(target.log(), logs));
    }
  }

  private Optional<String> nameFor(String saved) {
    String wanted = target.namedLog().orElse(saved);
    return names.size() == 1 || wanted.equals(saved) ? Optional.of(wanted) : Optional.empty();
  }

  /** The restore of one log. Its retention is set last, so that none deletes records meanwhile. */
  private final class OneLog {

    private final String name;
    private final JsonNode saved;
    private final RecordConsumer reader;
    private final RecordProducer writer;

    /** The end of the records that the log had before. */
    private final long existingEnd;

    /** The end of the records that are known to be in the log. */
    private long offset;

    OneLog(String name, JsonNode saved) {
      this.name = name;
      this.saved = saved;
      this.offset = saved.path("first").asLong();
      JsonNode log = configure(name, LogTarget.object());
      if (log.path("next").asLong() == 0) {
        ObjectNode start = LogTarget.object().set("segmentBytes", saved.path("segmentBytes"));
        log = configure(name, offset == 0 ? start : start.put("startAt", offset));
      }
      this.existingEnd = log.path("next").asLong();
      if (log.path("first").asLong() != offset || existingEnd > saved.path("next").asLong()) {
        throw hasOtherRecords(name);
      }
      this.reader = RecordConsumer.of(target, log);
      this.writer = new RecordProducer(target, name, this::onAppended);
    }

    void add(JsonNode page) {
      List<JsonNode> records = page.valueStream().toList();
      int compared = 0;
      while (compared < records.size() && offset < existingEnd) {
        long count = Math.min(records.size() - compared, existingEnd - offset);
        for (JsonNode each : reader.read(offset, count, false).path("records")) {
          if (!each.equals(records.get(compared++))) {
            throw hasOtherRecords(name);
          }
          offset++;
        }
      }
      records.subList(compared, records.size()).forEach(writer::add);
      writer.flush();
      finishIfComplete();
    }

    private void onAppended(long first, int count) {
      if (first != offset) {
        throw new RuntimeFailure.Invalid(
            "another producer has appended to [%s] during the restore; stop it, delete the log and restore again"
                .formatted(name));
      }
      offset += count;
    }

    void finishIfComplete() {
      if (offset < saved.path("next").asLong()) {
        return;
      }
      for (JsonNode group : saved.path("groups")) {
        reader.commit(group.path("name").asText(), group.path("offset").asLong(), false);
      }
      ObjectNode settings = LogTarget.object();
      List.of("segmentBytes", "retainBytes", "retainMillis")
          .forEach(each -> settings.set(each, saved.path(each)));
      restored.add(configure(name, settings));
    }
  }

  private JsonNode configure(String log, ObjectNode settings) {
    return target.retry(false, () -> target.change("put", LogTarget.pathOf(log), settings));
  }

  private static RuntimeFailure hasOtherRecords(String log) {
    return new RuntimeFailure.Invalid(
        "the log [%s] has other records than its backup, and was not changed; delete it first, or restore another with --log NAME"
            .formatted(log));
  }
}
