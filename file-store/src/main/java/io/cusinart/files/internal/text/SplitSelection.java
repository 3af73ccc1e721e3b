package io.cusinart.files.internal.text;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.files.Split;
import io.cusinart.files.SplitOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the splits that {@link SplitOptions} describe. Immutable. */
public final class SplitSelection {

  private static final Logger LOG = LoggerFactory.getLogger(SplitSelection.class);
  private static final int MAX_SHOWN_CHARS = 200;

  /** The files and folders that Hadoop, Spark, Parquet, Hive, Impala and Delta Lake add to data. */
  private static final String MARKERS =
      "_(?:SUCCESS|temporary|metadata|common_metadata|spark_metadata|delta_log|orc_acid_version"
          + "|metadata_acid|impala_insert_staging|(?:started_|committed_(?:vacuum)?)[0-9]+)";

  /** The beginning of a hidden name. */
  private static final Pattern HIDDEN = Pattern.compile("(?<![^/])(?:\\.|" + MARKERS + "(?![^/]))");

  private final SplitOptions options;
  private final Glob glob;

  /** Creates a selection. */
  public SplitSelection(SplitOptions options) {
    this.options = options;
    this.glob = new Glob(options.glob());
  }

  /** Returns the text with which all selected keys begin. */
  public String prefix() {
    return glob.prefix();
  }

  /** Chooses among the splits of the {@link #prefix}, and warns if none of them is left. */
  public List<Split> select(List<Split> all) {
    var chosen = new ArrayList<Split>();
    for (Split each : all) {
      if (!glob.matches(each.key()) || (!options.hiddenFiles() && isHidden(each.key()))) {
        continue;
      }
      chosen.add(
          options.wholeObjects() && each.offset() > 0 ? join(chosen.removeLast(), each) : each);
    }
    if (chosen.isEmpty() && !all.isEmpty()) {
      warnOfNoMatch(all);
    }
    return List.copyOf(chosen);
  }

  /** A name is not hidden if the pattern spells out its first character before any wildcard. */
  private boolean isHidden(String key) {
    return HIDDEN.matcher(key).find(prefix().length());
  }

  private static Split join(Split first, Split next) {
    long length = next.offset() + next.length();
    return new Split(first.bucket(), first.key(), first.version(), 0, length, first.holders());
  }

  private void warnOfNoMatch(List<Split> all) {
    String reason =
        all.stream()
            .map(Split::key)
            .filter(glob::matches)
            .findFirst()
            .map(key ->
                "only hidden files match, such as [%s]; use withHiddenFiles".formatted(shown(key)))
            .orElseGet(() ->
                "the bucket has keys such as [%s]; * does not match /, but ** does"
                    .formatted(shown(all.getFirst().key())));
    LOG.warn(
        "The glob [{}] gives no splits in the bucket [{}]: {}",
        shown(options.glob()),
        all.getFirst().bucket(),
        reason);
  }

  /** Warns that a job will have no input. */
  public static void warnOfEmptyPrefix(String bucket, String prefix) {
    LOG.warn(
        "The prefix [{}] gives no splits in the bucket [{}]: no object with content begins with it{}",
        shown(prefix),
        bucket,
        prefix.contains("*") ? "; for wildcards, use SplitOptions.ofGlob" : "");
  }

  private static String shown(String text) {
    return HealthIssue.oneLine(text, MAX_SHOWN_CHARS);
  }
}
