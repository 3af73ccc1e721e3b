package io.cusinart.core.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;
import org.tomlj.TomlVersion;

/** Parses TOML into a {@link Config} that records the line of each value. Stateless. */
final class TomlParser {

  /**
   * Maximum number of opening brackets. The parser recurses for each one; a stack of 512 KiB is
   * enough for 460.
   */
  private static final int MAX_BRACKETS = 256;

  /**
   * Maximum depth of values to convert. No setting is nested as deeply, so a deeper value belongs
   * to an unknown section, which is reported as an error.
   */
  private static final int MAX_DEPTH = 8;

  /** The digits of a run beyond the 18 that begin with its first two adjacent zeros. */
  private static final Pattern EXCESS_DIGITS = Pattern.compile("(?<=00\\d{16})\\d+");

  private final String file;

  private TomlParser(String file) {
    this.file = file;
  }

  /**
   * Parses the text of a file.
   *
   * @throws WrongSettingsException if the text is not valid TOML
   */
  static Config read(String file, String text) {
    if (text.chars().filter(each -> each == '[' || each == '{').count() > MAX_BRACKETS) {
      throw new WrongSettingsException(
          List.of(
              "%s: a settings file may have at most %d brackets [ and {; remove some"
                  .formatted(file, MAX_BRACKETS)));
    }
    // In an array, the parser reads a whole number again for each leading zero, which is invalid.
    // A text with shorter runs of digits has the same syntax errors, so it is checked first.
    String shortened = EXCESS_DIGITS.matcher(text).replaceAll("");
    TomlParseResult result = parse(file, shortened);
    if (!result.hasErrors() && !shortened.equals(text)) {
      result = parse(file, text);
    }
    if (result.hasErrors()) {
      throw new WrongSettingsException(
          result.errors().stream().map(each -> line(file, each)).toList());
    }
    return new TomlParser(file).table(result, 0, null).toConfig();
  }

  private static TomlParseResult parse(String file, String text) {
    try {
      return Toml.parse(text, TomlVersion.V1_0_0);
    } catch (RuntimeException | AssertionError stumbled) {
      // The library throws these exceptions for an incomplete date or escape sequence.
      throw new WrongSettingsException(
          file + ": is not valid TOML, at an unknown line; remove dates and escape sequences",
          stumbled);
    }
  }

  private static String line(String file, TomlParseError error) {
    TomlPosition position = error.position();
    String message = String.valueOf(error.getMessage());
    String cure = "texts, times and sizes need double quotes";
    if (message.contains("previously defined")) {
      cure = "keep one of them";
    } else if (message.startsWith("Unexpected '\\u") || message.startsWith("Unexpected '\\r")) {
      cure = "use straight quotes around texts, plain spaces, and LF or CRLF as line ends";
    }
    String text = String.format(Locale.ROOT, "column %d: %s; %s", position.column(), message, cure);
    return new SettingError(file, position.line(), text).toString();
  }

  private ConfigObject table(TomlTable table, int depth, @Nullable TomlPosition position) {
    Map<String, ConfigValue> values = new LinkedHashMap<>();
    if (depth < MAX_DEPTH) {
      for (Map.Entry<String, Object> each : table.entrySet()) {
        TomlPosition at = table.inputPositionOf(List.of(each.getKey()));
        values.put(each.getKey(), value(each.getValue(), depth + 1, at));
      }
    }
    return ConfigValueFactory.fromMap(values).withOrigin(origin(position));
  }

  private ConfigValue value(Object value, int depth, @Nullable TomlPosition position) {
    return switch (value) {
      case TomlTable inner -> table(inner, depth, position);
      case TomlArray array -> list(array, depth, position);
      case Long _, Double _, Boolean _, String _ ->
          ConfigValueFactory.fromAnyRef(value).withOrigin(origin(position));
      // The remaining types are dates and times, which are not valid for any setting.
      default -> ConfigValueFactory.fromAnyRef(value.toString()).withOrigin(origin(position));
    };
  }

  private ConfigValue list(TomlArray array, int depth, @Nullable TomlPosition position) {
    var values = new ArrayList<ConfigValue>();
    for (int i = 0; i < array.size() && depth < MAX_DEPTH; i++) {
      values.add(value(array.get(i), depth + 1, array.inputPositionOf(i)));
    }
    return ConfigValueFactory.fromIterable(values).withOrigin(origin(position));
  }

  private ConfigOrigin origin(@Nullable TomlPosition position) {
    ConfigOrigin origin = ConfigOriginFactory.newFile(file);
    return position == null ? origin : origin.withLineNumber(position.line());
  }
}
