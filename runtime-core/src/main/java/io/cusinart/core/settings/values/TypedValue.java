package io.cusinart.core.settings.values;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Normalizes values that people type in various ways, such as {@code "10 Sec"}, {@code "64mb"} and
 * {@code "ON"}. Ambiguous values are not changed, and are then rejected as invalid. Stateless.
 */
public final class TypedValue {

  private static final Pattern TIME = Pattern.compile("(-?[0-9.]+) *(\\p{L}+)");
  private static final Pattern SIZE = Pattern.compile("([0-9.]+) *([kmgt])(i?)b(?:ytes?)?");
  private static final Pattern SPACES = Pattern.compile("[\\s\\p{Z}\\p{Cf}]+");

  private static final Map<String, String> UNITS_OF_TIME =
      Map.ofEntries(
          Map.entry("\u00B5s", "us"),
          Map.entry("\u03BCs", "us"),
          Map.entry("msec", "ms"),
          Map.entry("msecs", "ms"),
          Map.entry("sec", "s"),
          Map.entry("secs", "s"),
          Map.entry("min", "m"),
          Map.entry("mins", "m"),
          Map.entry("hr", "h"),
          Map.entry("hrs", "h"));

  private TypedValue() {}

  /**
   * Returns the text in the form that settings of this type need, or unchanged if there is none.
   * The elements of a list are separated by commas.
   */
  public static Object normalize(KeyType type, String typed) {
    String text = SPACES.matcher(typed).replaceAll(" ").strip();
    String lower = text.toLowerCase(Locale.ROOT);
    return switch (type) {
      case WHOLE, NUMBER -> text;
      case SWITCH -> lower;
      case TIME -> time(lower);
      case SIZE -> size(lower);
      case LIST ->
          Stream.of(text.split(",")).map(String::strip).filter(each -> !each.isEmpty()).toList();
      case TEXT -> typed;
    };
  }

  private static String time(String text) {
    Matcher parts = TIME.matcher(text);
    return parts.matches()
        ? parts.group(1) + " " + UNITS_OF_TIME.getOrDefault(parts.group(2), parts.group(2))
        : text;
  }

  private static String size(String text) {
    Matcher parts = SIZE.matcher(text);
    if (!parts.matches()) {
      return text;
    }
    String letter = parts.group(2);
    boolean binary = !parts.group(3).isEmpty();
    String unit = letter.equals("k") && !binary ? letter : letter.toUpperCase(Locale.ROOT);
    return parts.group(1) + " " + unit + parts.group(3) + "B";
  }
}
