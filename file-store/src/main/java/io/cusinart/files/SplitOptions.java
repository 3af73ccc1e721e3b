package io.cusinart.files;

import io.cusinart.files.internal.text.Glob;

/**
 * The objects that a job reads, and how they are divided. Immutable.
 *
 * <p>The markers are {@code _SUCCESS}, {@code _temporary}, {@code _metadata}, {@code
 * _common_metadata}, {@code _spark_metadata}, {@code _delta_log}, {@code _started_N}, {@code
 * _committed_N}, {@code _committed_vacuumN}, {@code _orc_acid_version}, {@code _metadata_acid} and
 * {@code _impala_insert_staging}.
 *
 * @param glob the pattern of whole keys. {@code *} matches any characters except {@code /}, {@code
 *     **} any at all, and {@code ?} one. {@code [a-z]} and {@code [!a-z]} match one of a set, and
 *     <code>{a,b}</code> one of several patterns. A backslash makes the next character literal
 * @param hiddenFiles whether to include files and folders whose names begin with a dot, and the
 *     markers of other tools, such as {@code _SUCCESS}. Those that the pattern names before its
 *     first wildcard are always included
 * @param wholeObjects whether each object is one split, whatever its size
 */
public record SplitOptions(String glob, boolean hiddenFiles, boolean wholeObjects) {

  /** Checks the pattern. */
  public SplitOptions {
    var _ = new Glob(glob);
  }

  /** Selects the objects that match a pattern such as {@code logs/*.csv}, except hidden ones. */
  public static SplitOptions ofGlob(String glob) {
    return new SplitOptions(glob, false, false);
  }

  /** Selects the objects whose keys begin with a literal prefix, except hidden ones. */
  public static SplitOptions ofPrefix(String prefix) {
    return ofGlob(Glob.ofPrefix(prefix));
  }

  /** Returns a copy that includes hidden files. */
  public SplitOptions withHiddenFiles() {
    return new SplitOptions(glob, true, wholeObjects);
  }

  /** Returns a copy with one split for each object. */
  public SplitOptions withWholeObjects() {
    return new SplitOptions(glob, hiddenFiles, true);
  }
}
