package io.cusinart.core.storage.datadir;

import io.cusinart.core.storage.datadir.SystemErrorTexts.Errno;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a file or directory could not be written, and what to do about it. Immutable.
 *
 * @param kind the kind of problem
 * @param text the reason and the advice as part of a sentence, as in "its disk is full; make room
 *     on it"
 */
public record DiskFailure(Kind kind, String text) {

  /** The kind of problem. */
  public enum Kind {
    /** The disk is full. */
    FULL,
    /** There is free space, but no more files can be created. */
    NO_INODES,
    /** The user's disk quota is used up. */
    QUOTA,
    /** The disk fails. */
    BROKEN,
    /** The file system is mounted read-only. */
    READ_ONLY,
    /** This process or the machine has too many open files. The disk is not affected. */
    NO_DESCRIPTORS,
    /** The file belongs to another user, or its permissions forbid the access. */
    PERMISSIONS,
    /** The file or its directory no longer exists. */
    GONE,
    /** Another problem, in the words of the system. */
    OTHER
  }

  /** With less free space than this, the disk counts as full. */
  private static final long MIN_FREE_BYTES = 1 << 20;

  /**
   * Determines the reason. May query the file system.
   *
   * @param failed the exception of the JDK, or one that has it among its causes
   * @param directory the directory that could not be written, or that contains the file
   */
  public static DiskFailure of(Throwable failed, Path directory) {
    return of(failed, directory, SystemErrorTexts.ofThisMachine());
  }

  static DiskFailure of(Throwable failed, Path directory, SystemErrorTexts texts) {
    IOException cause = deepest(failed);
    return switch (cause) {
      case null -> new DiskFailure(Kind.OTHER, failed.toString());
      case AccessDeniedException denied ->
          FileOwner.denied(FileOwner.self(), denied.getFile(), directory);
      case NoSuchFileException gone ->
          new DiskFailure(
              Kind.GONE,
              "%s is no longer there; restore it, or mount it".formatted(gone.getFile()));
      default ->
          texts
              .numberOf(reason(cause))
              .flatMap(number -> ofNumber(number, directory))
              .orElseGet(() -> new DiskFailure(Kind.OTHER, cause.toString()));
    };
  }

  /** Returns whether an exception, or one of its causes, reports too many open files. */
  public static boolean lacksDescriptors(Throwable failed) {
    return hasNumber(failed, Set.of(Errno.EMFILE, Errno.ENFILE));
  }

  /**
   * Returns the messages, in English and in this machine's language, for a process that has too
   * many open files.
   */
  public static List<String> descriptorMessages() {
    return SystemErrorTexts.ofThisMachine().textsOf(Errno.EMFILE);
  }

  /** Returns whether an exception, or one of its causes, reports a lack of bytes or inodes. */
  public static boolean lacksSpace(Throwable failed) {
    return hasNumber(failed, Set.of(Errno.ENOSPC, Errno.EDQUOT));
  }

  private static boolean hasNumber(Throwable failed, Set<Integer> numbers) {
    return Optional.ofNullable(deepest(failed))
        .flatMap(cause -> SystemErrorTexts.ofThisMachine().numberOf(reason(cause)))
        .filter(numbers::contains)
        .isPresent();
  }

  private static @Nullable IOException deepest(Throwable failed) {
    IOException found = null;
    for (Throwable each = failed; each != null; each = each.getCause()) {
      found = each instanceof IOException broken ? broken : found;
    }
    return found;
  }

  private static String reason(IOException failed) {
    String text =
        failed instanceof FileSystemException named ? named.getReason() : failed.getMessage();
    // The streams of java.io put the reason in parentheses after the path.
    return failed instanceof FileNotFoundException
        ? String.valueOf(text).replaceFirst("^.* \\((.*)\\)$", "$1")
        : String.valueOf(text);
  }

  private static Optional<DiskFailure> ofNumber(int number, Path directory) {
    return Optional.ofNullable(
        switch (number) {
          case Errno.ENOSPC -> full(directory);
          case Errno.EDQUOT ->
              new DiskFailure(
                  Kind.QUOTA,
                  "the disk quota of user %s is used up; raise it, or remove files of that user"
                      .formatted(FileOwner.self()));
          case Errno.EIO ->
              new DiskFailure(
                  Kind.BROKEN,
                  "its disk fails (input/output error); check `dmesg`, and replace the disk");
          case Errno.EROFS ->
              new DiskFailure(
                  Kind.READ_ONLY,
                  "its file system is read-only; mount it writable, and check `dmesg` if it was writable before");
          case Errno.EMFILE, Errno.ENFILE ->
              new DiskFailure(
                  Kind.NO_DESCRIPTORS,
                  "too many files and connections are open; raise `ulimit -n`");
          default -> null;
        });
  }

  /**
   * Distinguishes a full disk from one without free inodes, because the system reports the same
   * error number for both.
   */
  private static DiskFailure full(Path directory) {
    Path there = Files.exists(directory) ? directory : directory.toAbsolutePath().getRoot();
    boolean hasSpace =
        DiskSpace.at(there).filter(space -> space.usable() > MIN_FREE_BYTES).isPresent();
    return hasSpace
        ? new DiskFailure(
            Kind.NO_INODES,
            "its file system has free space but no free inodes (`df -i`); remove files that nobody needs")
        : new DiskFailure(Kind.FULL, "its disk is full; make room on it");
  }
}
