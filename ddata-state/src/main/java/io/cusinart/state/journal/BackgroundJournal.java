package io.cusinart.state.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A journal for values that no write waits for. Unlike {@link JournalStore}, it lets the node
 * continue when the disk fails. Thread-safe; only opening and closing block.
 */
public final class BackgroundJournal<T> implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundJournal.class);

  private final JournalMetrics metrics = new JournalMetrics();
  private final JournalWriter<T> writer;

  private BackgroundJournal(Journal<T> journal, Path folder) {
    this.writer =
        JournalWriter.start(
            journal,
            failed ->
                LOG.error(
                    "This node no longer saves its state in [{}]: {}; then restart it",
                    folder,
                    journal.reasonOf(failed)),
            metrics);
  }

  /**
   * Opens the journal in a directory, which is created if necessary.
   *
   * @param found receives each stored value with its name, before this method returns
   * @throws io.cusinart.api.RuntimeFailure.Invalid if it is in use or has another owner
   * @throws IOException if the disk fails
   */
  public static <T> BackgroundJournal<T> open(
      Path folder, String owner, Codec<T> codec, BiConsumer<String, T> found) throws IOException {
    Journal<T> journal = JournalDirectory.openJournal(folder, owner, codec);
    journal.values().forEach(found);
    return new BackgroundJournal<>(journal, folder);
  }

  /**
   * Stores values by their names, in as few frames as possible.
   *
   * @param callback receives, for each value, the reason for a failure, or empty once it is on the
   *     disk; called on any thread
   */
  public void store(Map<String, T> values, Consumer<Optional<String>> callback) {
    writer.storeAll(values, callback);
  }

  /** Returns the reason why nothing is stored, if the disk hangs or has failed. */
  public Optional<String> findObstacle() {
    return metrics.findRefusal(() -> true);
  }

  /** Writes the pending values and releases the disk. Blocks for at most 10 s. */
  @Override
  public void close() {
    writer.close();
  }
}
