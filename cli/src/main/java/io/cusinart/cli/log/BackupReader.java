package io.cusinart.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.BackupFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** One pass over the logs that {@code --log} selects in a {@link LogBackup}. Not thread-safe. */
final class BackupReader {

  private static final JsonMapper JSON = JsonMapper.builder().build();

  /** The receiver of the selected logs. */
  @FunctionalInterface
  interface Listener {

    /**
     * Begins a log, and returns the receiver of its pages.
     *
     * @param name the name that it gets in the store
     */
    Consumer<List<JsonNode>> onLog(String name, JsonNode saved);
  }

  private final Optional<String> wanted;
  private final Listener listener;
  private List<String> names = List.of();
  private Consumer<List<JsonNode>> pages = _ -> {};

  private BackupReader(Optional<String> wanted, Listener listener) {
    this.wanted = wanted;
    this.listener = listener;
  }

  /**
   * Reads a backup, and returns the number of all its logs.
   *
   * @param wanted selects one of several logs, or renames the only one
   */
  static int read(BackupFile.Contents contents, Optional<String> wanted, Listener listener) {
    var reader = new BackupReader(wanted, listener);
    contents.forEach(bytes -> reader.accept(parse(bytes)));
    return reader.names.size();
  }

  /** Returns a listener that passes over this number of logs, for one pass. */
  static Listener skipping(int logs, Listener rest) {
    var seen = new AtomicInteger();
    return (name, saved) -> seen.getAndIncrement() < logs ? _ -> {} : rest.onLog(name, saved);
  }

  private static JsonNode parse(byte[] piece) {
    try {
      return JSON.readTree(piece);
    } catch (IOException _) {
      throw new RuntimeFailure.Invalid("a piece of the backup is not JSON; use another copy");
    }
  }

  private void accept(JsonNode piece) {
    if (piece.has("logs")) {
      names = piece.path("logs").valueStream().map(JsonNode::asText).toList();
      if (names.stream().noneMatch(each -> nameFor(each).isPresent())) {
        throw new RuntimeFailure.Invalid(
            "the backup has no log [%s]; give --log one of %s".formatted(wanted.orElse(""), names));
      }
    } else if (piece.has("name")) {
      pages =
          nameFor(piece.path("name").asText())
              .map(name -> listener.onLog(name, piece))
              .orElse(_ -> {});
    } else {
      pages.accept(piece.path("records").valueStream().toList());
    }
  }

  private Optional<String> nameFor(String saved) {
    String name = wanted.orElse(saved);
    return names.size() == 1 || name.equals(saved) ? Optional.of(name) : Optional.empty();
  }
}
