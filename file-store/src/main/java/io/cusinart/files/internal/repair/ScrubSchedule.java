package io.cusinart.files.internal.repair;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.files.internal.directory.ChunkId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads the checks of a node's copies over the scrub interval: each chunk is due at the offset in
 * the interval that its hash selects. The position is kept in a file, so that restarts skip no
 * chunk. Not thread-safe.
 */
final class ScrubSchedule {

  private static final Logger LOG = LoggerFactory.getLogger(ScrubSchedule.class);

  /** Limits the work of one pass after the node was down. */
  private static final long MAX_WINDOW_MILLIS = Duration.ofMinutes(20).toMillis();

  private final AtomicFile file;
  private final long intervalMillis;
  private long from;
  private long to;

  ScrubSchedule(Path path, Duration interval, long nowMillis) {
    this.file = new AtomicFile(path);
    this.intervalMillis = interval.toMillis();
    this.from = readPosition().orElse(nowMillis);
  }

  private Optional<Long> readPosition() {
    try {
      return file.read().map(text -> Long.valueOf(text.strip()));
    } catch (IOException | NumberFormatException _) {
      return Optional.empty();
    }
  }

  /** Selects the chunks of the next pass. */
  void begin(long nowMillis) {
    from = Math.clamp(from, nowMillis - intervalMillis, nowMillis);
    to = Math.min(nowMillis, from + MAX_WINDOW_MILLIS);
  }

  boolean isDue(ChunkId id) {
    return Math.floorMod(Math.floorMod(id.hash(), intervalMillis) - from, intervalMillis)
        < to - from;
  }

  /** Records that the pass has checked all of its chunks. */
  void end() {
    from = to;
    try {
      file.replace((to + "\n").getBytes(UTF_8));
    } catch (UncheckedIOException failed) {
      LOG.debug("The position of the scrub was not saved", failed);
    }
  }
}
