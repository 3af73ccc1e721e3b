package io.cusinart.core.console;

import io.cusinart.core.settings.values.KeyType;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Formats and parses the values of one type of setting. Immutable and pure.
 *
 * @param allowed the allowed values, as a phrase that completes "must be …"
 * @param show formats a value so that {@code read} accepts it
 * @param read parses a value as {@code cluster.toml} does; throws IllegalArgumentException if the
 *     text is not a value of this type, with a message that is not shown to users
 * @param range tells the allowed values from the others
 */
record SettingType<V>(
    String allowed, Function<V, String> show, Function<String, V> read, Predicate<V> range) {

  /** A number of TOML, whose digits may be grouped. */
  private static final Pattern GROUPED = Pattern.compile("[+-]?[0-9]++([_.][0-9]++)++");

  private static final List<Map.Entry<String, Long>> TIMES =
      List.of(
          Map.entry("h", 3_600_000_000_000L),
          Map.entry("m", 60_000_000_000L),
          Map.entry("s", 1_000_000_000L),
          Map.entry("ms", 1_000_000L),
          Map.entry("us", 1_000L),
          Map.entry("ns", 1L));

  private static final List<Map.Entry<String, Long>> SIZES =
      List.of(
          Map.entry("GiB", 1L << 30),
          Map.entry("GB", 1_000_000_000L),
          Map.entry("MiB", 1L << 20),
          Map.entry("MB", 1_000_000L),
          Map.entry("KiB", 1L << 10),
          Map.entry("KB", 1_000L),
          Map.entry("B", 1L));

  static SettingType<Integer> whole(int least, int most) {
    return new SettingType<>(
        String.format(Locale.ROOT, "a whole number from %d to %d", least, most),
        String::valueOf,
        text -> (Integer) parse(KeyType.WHOLE, text),
        within(least, most));
  }

  static SettingType<Double> number(double least, double most) {
    return new SettingType<>(
        "a number from %s to %s".formatted(least, most),
        SettingType::withoutExponent,
        text -> (Double) parse(KeyType.NUMBER, text),
        value -> Double.isFinite(value) && least <= value && value <= most);
  }

  static SettingType<Duration> time(Duration least, Duration most) {
    return new SettingType<>(
        "a time from %s to %s, such as 500ms, 2s or 1m".formatted(show(least), show(most)),
        SettingType::show,
        text -> (Duration) parse(KeyType.TIME, text),
        within(least, most));
  }

  static SettingType<Long> bytes(long least, long most) {
    return new SettingType<>(
        "a size from %s to %s, such as 500KB or 16MiB"
            .formatted(format(least, SIZES), format(most, SIZES)),
        bytes -> format(bytes, SIZES),
        text -> (Long) parse(KeyType.SIZE, text),
        within(least, most));
  }

  static SettingType<String> word(List<String> words) {
    return new SettingType<>(
        "one of " + String.join(", ", words),
        word -> word,
        text ->
            words.contains(text)
                ? text
                : words.stream().filter(text.strip()::equalsIgnoreCase).findFirst().orElse(text),
        words::contains);
  }

  /** Returns whether the text is a value of this type within its range. */
  boolean allows(String text) {
    try {
      return range.test(read.apply(text));
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private static Object parse(KeyType type, String text) {
    return type.parse(GROUPED.matcher(text).matches() ? text.replace("_", "") : text);
  }

  private static String withoutExponent(double value) {
    // Adding zero removes the sign of -0.0.
    String text = String.valueOf(value + 0.0);
    if (!text.contains("E")) {
      return text;
    }
    BigDecimal exact = new BigDecimal(text).stripTrailingZeros();
    return exact.setScale(Math.max(1, exact.scale())).toPlainString();
  }

  private static String show(Duration time) {
    return format(time.toNanos(), TIMES);
  }

  private static <V extends Comparable<V>> Predicate<V> within(V least, V most) {
    return value -> value.compareTo(least) >= 0 && value.compareTo(most) <= 0;
  }

  /** Formats the value in the largest unit that divides it evenly. */
  private static String format(long value, List<Map.Entry<String, Long>> units) {
    for (Map.Entry<String, Long> unit : units) {
      if (value != 0 && value % unit.getValue() == 0) {
        return value / unit.getValue() + unit.getKey();
      }
    }
    return value + units.getLast().getKey();
  }
}
