package io.cusinart.spring.internal;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigValue;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of settings that Spring writes differently from {@code reference.conf}. */
enum SettingNotation {
  LIST,
  DURATION,
  SIZE,
  PLAIN;

  private static final Pattern DEFAULT_DURATION = Pattern.compile("[0-9.]+ *(ns|us|ms|s|m|h|d)");
  private static final Pattern DEFAULT_SIZE = Pattern.compile("[0-9.]+ *([kKMGT]i?)?B");
  private static final Pattern SPRING_SIZE = Pattern.compile("([0-9.]+) *([KMGT])B");

  /** Returns the notation of a setting with this default. */
  static SettingNotation of(ConfigValue byDefault) {
    String text = String.valueOf(byDefault.unwrapped());
    if (byDefault instanceof ConfigList) {
      return LIST;
    }
    if (DEFAULT_DURATION.matcher(text).matches()) {
      return DURATION;
    }
    return DEFAULT_SIZE.matcher(text).matches() ? SIZE : PLAIN;
  }

  /** Returns a value of Spring in the kernel's notation. Any other text is returned unchanged. */
  String translate(String text) {
    return switch (this) {
      case DURATION -> translateDuration(text);
      case SIZE -> translateSize(text);
      case LIST, PLAIN -> text;
    };
  }

  private static String translateDuration(String text) {
    try {
      Duration duration = Duration.parse(text.strip());
      return duration.toNanosPart() == 0 ? duration.toSeconds() + " s" : duration.toNanos() + " ns";
    } catch (DateTimeParseException | ArithmeticException _) {
      return text;
    }
  }

  /** In Spring, KB, MB, GB and TB are powers of 1024. */
  private static String translateSize(String text) {
    Matcher size = SPRING_SIZE.matcher(text.strip().toUpperCase(Locale.ROOT));
    return size.matches() ? size.group(1) + " " + size.group(2) + "iB" : text;
  }
}
