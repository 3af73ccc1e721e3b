package io.cusinart.files.internal.copy;

import io.cusinart.core.services.HealthIssue;
import java.util.List;
import java.util.function.Consumer;

/** The counts of a copy, and the receiver of its notices. Thread-safe. */
public final class CopyProgress {

  /**
   * The state of a copy at one moment. Immutable.
   *
   * @param files the number of files that are compared or copied
   * @param bytes their total size
   * @param failed the number of files and folders that were left out because of a problem
   * @param copiedBytes the bytes that this run has transferred
   * @param keptBytes the bytes that the target had already
   */
  public record Counts(
      long files,
      long bytes,
      long copied,
      long unchanged,
      long failed,
      long copiedBytes,
      long keptBytes) {}

  /** The bytes of one attempt to compare or copy a file. Not thread-safe. */
  final class Attempt {
    private long ownCopied;
    private long ownKept;

    void addCopied(long count) {
      add(count, 0);
    }

    void addKept(long count) {
      add(0, count);
    }

    /** Takes the bytes back. */
    void discard() {
      add(-ownCopied, -ownKept);
    }

    private void add(long moreCopied, long moreKept) {
      ownCopied += moreCopied;
      ownKept += moreKept;
      addBytes(moreCopied, moreKept);
    }
  }

  private static final int MAX_PRINTED_PROBLEMS = 20;
  private static final int MAX_LISTED_NAMES = 10;
  private static final int MAX_NAME_CHARS = 200;
  private static final int MAX_LINE_CHARS = 3_000;

  private final Consumer<String> notices;
  private long files;
  private long bytes;
  private long copied;
  private long unchanged;
  private long failed;
  private long copiedBytes;
  private long keptBytes;
  private long deleted;

  /** Creates the counts of a copy that passes each notice and its first problems on as a line. */
  public CopyProgress(Consumer<String> notices) {
    this.notices = notices;
  }

  /** Returns the current counts. */
  public synchronized Counts counts() {
    return new Counts(files, bytes, copied, unchanged, failed, copiedBytes, keptBytes);
  }

  /** Returns the number of files that were deleted because only the target had them. */
  public synchronized long deleted() {
    return deleted;
  }

  synchronized void countDeleted(String name) {
    deleted++;
    printNotice("deleted [%s]".formatted(name));
  }

  /** Returns the first of some names, for a notice. */
  static String abbreviate(List<String> names) {
    return names.stream()
            .limit(MAX_LISTED_NAMES)
            .map(each -> HealthIssue.oneLine(each, MAX_NAME_CHARS))
            .toList()
        + (names.size() > MAX_LISTED_NAMES ? " and others" : "");
  }

  synchronized void expectFile(long size) {
    files++;
    bytes += size;
  }

  private synchronized void addBytes(long moreCopied, long moreKept) {
    copiedBytes += moreCopied;
    keptBytes += moreKept;
  }

  synchronized void countCopied() {
    copied++;
  }

  synchronized void countUnchanged(long size) {
    unchanged++;
    keptBytes += size;
  }

  /** Counts a file or folder that is left out. */
  synchronized void reportProblem(Object name, String reason) {
    if (++failed <= MAX_PRINTED_PROBLEMS) {
      printNotice("[%s] was not copied: %s".formatted(name, reason));
    } else if (failed == MAX_PRINTED_PROBLEMS + 1) {
      printNotice("further problems are only counted");
    }
  }

  void printNotice(String text) {
    notices.accept(HealthIssue.oneLine(text, MAX_LINE_CHARS));
  }
}
