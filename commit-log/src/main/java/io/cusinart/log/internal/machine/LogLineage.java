package io.cusinart.log.internal.machine;

import io.cusinart.log.internal.machine.LogFailure.Code;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The logs from whose backups a log was restored, as a text such as {@code 17:500,42:900}: oldest
 * first, each with its number and the end of its backup. Stateless.
 */
public final class LogLineage {

  /** The name of the text in the JSON description of a log. */
  public static final String FIELD = "restoredFrom";

  private static final Pattern ANCESTOR = Pattern.compile("(\\d{1,18}):(\\d{1,18})");
  private static final int MAX_CHARS = 64 << 10;

  private LogLineage() {}

  /** Returns the lineage of a log that is restored from a backup of the described one. */
  public static String extend(String lineage, long number, long end) {
    return (lineage.isEmpty() ? "" : lineage + ",") + number + ":" + end;
  }

  /**
   * Returns the number of each ancestor, oldest first, with the end of the records that it has in
   * common with the log.
   *
   * @throws LogFailure if the text is malformed
   */
  public static SequencedMap<Long, Long> parse(String lineage) {
    var ancestors = new LinkedHashMap<Long, Long>();
    String[] parts = lineage.isEmpty() ? new String[0] : lineage.split(",", -1);
    long end = Long.MAX_VALUE;
    for (int i = parts.length - 1; i >= 0; i--) {
      Matcher ancestor = ANCESTOR.matcher(parts[i]);
      if (!ancestor.matches() || lineage.length() > MAX_CHARS) {
        throw Code.INVALID_ARGUMENT.failure(
            "%s must be at most %d characters of LOG_ID:OFFSET with commas; leave it to `log restore`",
            FIELD, MAX_CHARS);
      }
      end = Math.min(end, Long.parseLong(ancestor.group(2)));
      ancestors.putFirst(Long.parseLong(ancestor.group(1)), end);
    }
    return ancestors;
  }
}
