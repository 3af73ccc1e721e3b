package io.cusinart.files.internal.directory;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The keys of the objects in which a dataset is stored. The directory applies these rules, so they
 * must never change. Immutable.
 */
public record PartNames(String prefix) {

  private static final Pattern NUMBER = Pattern.compile("[0-9]{5,}");

  /** Returns the text with which the keys of all parts begin. */
  public String stem() {
    return prefix + "part-";
  }

  /** Returns the key of the partition with this index, from 0. */
  public String keyOf(int index) {
    return String.format(Locale.ROOT, "%s%05d", stem(), index);
  }

  /** Tests whether a key is that of a part. */
  public boolean matches(String key) {
    String stem = stem();
    return key.startsWith(stem) && NUMBER.matcher(key.substring(stem.length())).matches();
  }

  /** Returns the key of the uploads that hold the parts of unfinished writes. */
  public String uploadKey() {
    return stem() + "*";
  }
}
