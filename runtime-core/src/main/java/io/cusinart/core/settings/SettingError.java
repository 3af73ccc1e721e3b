package io.cusinart.core.settings;

import com.typesafe.config.ConfigOrigin;
import io.cusinart.api.internal.ControlCharacters;
import java.util.Comparator;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An error in a setting, shown as one line. Immutable; ordered by place, line and text.
 *
 * @param place the file, or another source of the setting
 * @param line the line in that file; 0 or less if unknown
 * @param text the key, the allowed values and the actual one, or another description
 */
record SettingError(String place, int line, String text) implements Comparable<SettingError> {

  private static final int MAX_LENGTH = 400;
  private static final Comparator<SettingError> BY_PLACE =
      Comparator.comparing(SettingError::place)
          .thenComparingInt(SettingError::line)
          .thenComparing(SettingError::text);

  static SettingError at(ConfigOrigin origin, String text) {
    return new SettingError(placeOf(origin), origin.lineNumber(), text);
  }

  private static String placeOf(ConfigOrigin origin) {
    @Nullable String file = origin.filename() != null ? origin.filename() : origin.resource();
    // Removes the line number at the end of other descriptions, because it is shown separately.
    return file != null ? file : origin.description().replaceFirst(": [0-9]+$", "");
  }

  /** Returns the text as a single line of limited length. */
  static String toSingleLine(String text) {
    return ControlCharacters.toLine(text, MAX_LENGTH).strip();
  }

  @Override
  public int compareTo(SettingError other) {
    return BY_PLACE.compare(this, other);
  }

  @Override
  public String toString() {
    return toSingleLine(
        line > 0
            ? String.format(Locale.ROOT, "%s:%d: %s", place, line, text)
            : place + ": " + text);
  }
}
