package io.cusinart.cli.submit;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.DriverProtocol;
import io.cusinart.childjvms.driver.ProgramName;
import io.cusinart.cli.terminal.PlainWriter;
import io.cusinart.cli.terminal.Terminals;
import io.cusinart.core.code.CodeFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Uploads the files that a worker lacks, and prints the progress. Not thread-safe. */
final class ProgramUpload {

  private static final int MIN_CHUNK_BYTES = 32 << 10;

  /** A chunk that takes much longer would make a slow connection look dead. */
  private static final Duration CHUNK_TIME = Duration.ofSeconds(1);

  /** Smaller uploads are too quick for their progress to be of interest. */
  private static final long QUIET_BYTES = 256 << 10;

  private static final Duration LINE_INTERVAL = Duration.ofSeconds(5);
  private static final double MIB = 1 << 20;

  private final DriverSession session;
  private final ProgramName name;
  private final ProgramFiles files;
  private final PrintWriter err;
  private final boolean terminal = Terminals.interactive();
  private int chunkBytes = MIN_CHUNK_BYTES;
  private long totalBytes;
  private long sentBytes;
  private long printedNanos;

  ProgramUpload(DriverSession session, ProgramName name, ProgramFiles files, PrintWriter err) {
    this.session = session;
    this.name = name;
    this.files = files;
    this.err = err;
  }

  /**
   * Uploads files. Blocks.
   *
   * @param missing the number of bytes that the worker has of each file, by hash
   */
  void send(Map<String, Long> missing) throws IOException {
    List<CodeFile> wanted = files.withHashes(missing.keySet());
    totalBytes = wanted.stream().mapToLong(CodeFile::size).sum();
    sentBytes = missing.values().stream().mapToLong(Long::longValue).sum();
    printProgress();
    try {
      for (CodeFile file : wanted) {
        long offset = missing.getOrDefault(file.hash(), 0L);
        do {
          offset = sendChunk(file, offset);
        } while (offset < file.size());
      }
      printProgress();
    } finally {
      if (terminal && totalBytes > QUIET_BYTES) {
        err.println();
      }
    }
  }

  private long sendChunk(CodeFile file, long offset) throws IOException {
    int length = (int) Math.min(chunkBytes, file.size() - offset);
    long startNanos = System.nanoTime();
    long stored =
        session.call(
            DriverProtocol.UPLOAD,
            DriverProtocol.Request.of(name, file, offset),
            files.read(file, offset, length),
            Long.class);
    if (stored < offset) {
      throw displaced(name);
    }
    if (length == chunkBytes) {
      boolean quick = System.nanoTime() - startNanos < CHUNK_TIME.toNanos();
      chunkBytes =
          Math.clamp(
              quick ? 2L * chunkBytes : chunkBytes / 2,
              MIN_CHUNK_BYTES,
              DriverProtocol.MAX_CHUNK_BYTES);
    }
    sentBytes += stored - offset;
    if (sentBytes < totalBytes
        && (terminal || System.nanoTime() - printedNanos > LINE_INTERVAL.toNanos())) {
      printProgress();
    }
    return stored;
  }

  /** Returns the failure for files that the worker has deleted before the program could start. */
  static RuntimeFailure displaced(ProgramName name) {
    return new RuntimeFailure.Invalid(
        "worker %s has lost uploaded files, by a restart or to make room for others (cusinart.drivers.max-store-bytes); submit the program again"
            .formatted(name.worker()));
  }

  private void printProgress() {
    printedNanos = System.nanoTime();
    if (totalBytes > QUIET_BYTES) {
      PlainWriter.verbatim(err)
          .printf(
              Locale.ROOT,
              "%scusinart submit: uploaded %.1f of %.1f MiB to %s%s",
              terminal ? "\r" : "",
              sentBytes / MIB,
              totalBytes / MIB,
              name.worker(),
              terminal ? "" : System.lineSeparator());
      err.flush();
    }
  }
}
