package io.cusinart.core.settings.values;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The type of a setting, derived from its default value. */
public enum KeyType {
  WHOLE("a whole number"),
  NUMBER("a number, such as 0.05,"),
  TIME("a time with its unit (ns, us, ms, s, m, h or d), such as \"5 s\","),
  SIZE(
      "a number of bytes, alone or with its unit (kB, KiB, MB, MiB, GB, GiB), such as \"64 MiB\","),
  SWITCH("true or false (on or off)"),
  LIST("a list of texts, such as [\"a\", \"b\"],"),
  TEXT("a text");

  private static final String AMOUNT = "-?[0-9]+(\\.[0-9]+)? *";
  private static final Pattern WHOLES = Pattern.compile("-?[0-9]+");
  private static final Pattern TIMES = Pattern.compile(AMOUNT + "(ns|us|ms|s|m|h|d)");
  private static final Pattern SIZES = Pattern.compile(AMOUNT + "([kKMGT]i?)?B");
  private static final Pattern SWITCHES = Pattern.compile("on|off|true|false");
  private static final Pattern BARE_NUMBER = Pattern.compile("[+-]?[0-9.]*[1-9][0-9.]*");

  private final String allowed;

  KeyType(String allowed) {
    this.allowed = allowed;
  }

  /** Returns the description of allowed values, as in "must be …". */
  public String allowed() {
    return allowed;
  }

  /** Returns the type of a setting that has this default. */
  public static KeyType of(ConfigValue byDefault) {
    String text = String.valueOf(byDefault.unwrapped());
    if (byDefault instanceof ConfigList) {
      return LIST;
    }
    if (byDefault.unwrapped() instanceof Number) {
      return WHOLES.matcher(text).matches() ? WHOLE : NUMBER;
    }
    if (TIMES.matcher(text).matches()) {
      return TIME;
    }
    if (SIZES.matcher(text).matches()) {
      return SIZE;
    }
    return SWITCHES.matcher(text).matches() ? SWITCH : TEXT;
  }

  /** Returns whether the value at this path is valid for this type. */
  public boolean fits(Config config, String path) {
    try {
      return parses(config, path);
    } catch (ConfigException _) {
      return false;
    }
  }

  /**
   * Returns the value that this text has in a file: an Integer, Double, Duration, Long, Boolean,
   * List or String.
   *
   * @throws IllegalArgumentException if the text is not a value of this type
   */
  public Object parse(String text) {
    String path = "value";
    return Stream.of(text, TypedValue.normalize(this, text))
        .map(each -> ConfigValueFactory.fromAnyRef(each).atKey(path))
        .filter(each -> fits(each, path))
        .findFirst()
        .map(each -> read(each, path))
        .orElseThrow(() -> new IllegalArgumentException(text));
  }

  private Object read(Config config, String path) {
    return switch (this) {
      case WHOLE -> config.getInt(path);
      case NUMBER -> config.getDouble(path);
      case TIME -> config.getDuration(path);
      case SIZE -> config.getBytes(path);
      case SWITCH -> config.getBoolean(path);
      case LIST -> config.getStringList(path);
      case TEXT -> config.getString(path);
    };
  }

  private boolean parses(Config config, String path) {
    return switch (read(config, path)) {
      // Reads a double, because `getInt` would truncate a fraction, which is an error here.
      case Integer whole -> config.getDouble(path) == whole;
      case Duration _ -> hasUnit(config.getString(path));
      default -> true;
    };
  }

  /**
   * Returns whether a time has a unit or is zero. A time without a unit is rejected, since it could
   * be in seconds or in milliseconds.
   */
  private static boolean hasUnit(String time) {
    return !BARE_NUMBER.matcher(time.strip()).matches();
  }
}
