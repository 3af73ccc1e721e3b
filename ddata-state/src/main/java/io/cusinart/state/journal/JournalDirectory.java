package io.cusinart.state.journal;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.DiskDirectory;
import io.cusinart.core.storage.datadir.ExclusiveLock;
import io.cusinart.core.support.retries.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;

/** The directory {@code journal}, which is protected by a lock file beside it. */
final class JournalDirectory {

  private static final String NAME = "journal";
  private static final String LOCK = "journal.lock";
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

  private static final int SEGMENT_BYTES = 4 * 1_024 * 1_024;

  /** Time for the previous incarnation to release the journal. */
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);

  private JournalDirectory() {}

  /** Locks and reads the journal in this directory. Blocks. */
  static <T> Journal<T> openJournal(Path parent, String owner, Codec<T> codec) throws IOException {
    var settings = new Journal.Settings(owner, SEGMENT_BYTES, InstantSource.system());
    DiskDirectory disk = open(parent, LOCK_TIMEOUT);
    try {
      return Journal.open(disk, codec, settings);
    } catch (IOException | RuntimeException unusable) {
      disk.close();
      throw unusable;
    }
  }

  /**
   * Locks the journal in this directory, which is created if necessary. Blocks while another holds
   * the lock, since the previous incarnation of the node may be about to release it.
   *
   * @throws RuntimeFailure.Invalid if the lock is not free within {@code timeout}
   */
  static DiskDirectory open(Path parent, Duration timeout) throws IOException {
    Files.createDirectories(parent.resolve(NAME));
    ExclusiveLock lock =
        Polling.until(timeout, RETRY_INTERVAL, () -> ExclusiveLock.tryLock(parent.resolve(LOCK)))
            .orElseThrow(() ->
                new RuntimeFailure.Invalid(
                    "the stored state in %s is in use by a node that runs; stop that one"
                        .formatted(parent)));
    return DiskDirectory.open(parent.resolve(NAME), lock);
  }
}
