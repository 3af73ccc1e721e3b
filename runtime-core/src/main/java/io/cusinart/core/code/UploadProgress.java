package io.cusinart.core.code;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Decides when to report a slow upload of a build. Pure; thread-safe. */
final class UploadProgress {

  private static final long INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  /** A pause after which the next chunk belongs to another upload. */
  private static final long PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

  private boolean started;
  private long lastChunkNanos;
  private long lastReportNanos;

  /** Records that a chunk is requested, and returns a report if one is due. */
  synchronized Optional<String> onChunk(CodeFile file, long offset, long nowNanos) {
    if (!started || nowNanos - lastChunkNanos > PAUSE_NANOS) {
      started = true;
      lastReportNanos = nowNanos;
    }
    lastChunkNanos = nowNanos;
    if (nowNanos - lastReportNanos < INTERVAL_NANOS) {
      return Optional.empty();
    }
    lastReportNanos = nowNanos;
    return Optional.of(
        String.format(
            Locale.ROOT, "%s, %.1f of %.1f MB", file.name(), offset / 1e6, file.size() / 1e6));
  }
}
