package io.cusinart.childjvms.crashes;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name and the head of the report that a crashing JVM writes. Pure. */
final class CrashReport {
  private static final String DEFAULT_NAME = "hs_err_pid%p.log";
  private static final Pattern PLACEHOLDER = Pattern.compile("%[%p]");
  private static final Pattern PROCESS = Pattern.compile(", pid=(\\d{1,18}), tid=");
  private static final Pattern THREAD =
      Pattern.compile("\nCurrent thread \\(\\w+\\): +JavaThread \"(.*)\" .*\\[_thread_");

  private CrashReport() {}

  /** Returns the file of a process for this value of {@code -XX:ErrorFile}, which may be empty. */
  static Path fileOf(String option, long pid) {
    return Path.of(
        PLACEHOLDER
            .matcher(option.isEmpty() ? DEFAULT_NAME : option)
            .replaceAll(found -> found.group().equals("%p") ? Long.toString(pid) : "%"));
  }

  /**
   * Returns the name of the platform thread that has crashed. Returns empty if the text ends before
   * it, is the report of another process, or names a thread that runs no Java code.
   */
  static Optional<String> crashingThread(String text, long pid) {
    Matcher process = PROCESS.matcher(text);
    Matcher thread = THREAD.matcher(text);
    return process.find() && Long.parseLong(process.group(1)) == pid && thread.find()
        ? Optional.of(thread.group(1))
        : Optional.empty();
  }

  /** Tests if a thread is the platform thread of this name, or a virtual thread mounted on it. */
  static boolean runsOn(Thread thread, String platformThread) {
    // The JDK names the carrier of a virtual thread nowhere else.
    return thread.isVirtual()
        ? thread.toString().endsWith("@".concat(platformThread))
        : thread.getName().equals(platformThread);
  }
}
