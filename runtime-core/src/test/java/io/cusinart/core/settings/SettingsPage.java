package io.cusinart.core.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import io.cusinart.core.node.LiveNames;
import io.cusinart.core.settings.values.KeyType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generates {@code docs/settings.md}: for each key the comment and default in {@code
 * reference.conf}, the name at the console, and the limits, which are taken from the message for an
 * invalid value.
 */
final class SettingsPage {

  private static final String HEAD =
      """
      # Settings

      In a [`cluster.toml`](operations.md#configuring-a-node), a key is written below its section: `node.port` is
      `port = 7000` below `[node]`. In an `application.conf` and as a system property, it is `cusinart.node.port`.
      Times are strings with a unit (`ns`, `us`, `ms`, `s`, `m`, `h`, `d`), such as `"500 ms"`. Sizes are numbers of
      bytes or strings with a unit, such as `"64 MiB"`. *Live* gives the name under which `cusinart ctl` changes a
      setting [while the node runs](live-settings.md).

      Only the `cusinart` command has the sections [`[log]`](#log), [`[drivers]`](#drivers) and [`[isolation]`](#isolation).
      """;

  private static final Map<KeyType, String> KINDS =
      Map.of(
          KeyType.WHOLE, "whole number",
          KeyType.NUMBER, "number",
          KeyType.TIME, "time",
          KeyType.SIZE, "bytes",
          KeyType.SWITCH, "Boolean",
          KeyType.LIST, "texts",
          KeyType.TEXT, "text");

  /** Values that are invalid if the type of the key has limits. */
  private static final Map<KeyType, List<String>> INVALID_VALUES =
      Map.of(
          KeyType.WHOLE, List.of("-1", "2147483647"),
          KeyType.NUMBER, List.of("-1"),
          KeyType.TIME, List.of("\"-1 s\""),
          KeyType.SIZE, List.of("0", "\"4 EiB\""),
          KeyType.SWITCH, List.of(),
          KeyType.LIST, List.of("[\"?\"]"),
          KeyType.TEXT, List.of("\"?\""));

  private static final Pattern LIMIT = Pattern.compile(" must (not )?be (.*) but (one )?is ");

  /** A clause that states a range, such as "; above zero, at most a day" or ", 1 to 64". */
  private static final Pattern RANGE =
      Pattern.compile(
          "[,;] ((above zero, )?at most (an?|[0-9]+)|(0 or )?[0-9]+( \\w+)? to [0-9]+)( \\w+)?(?=[.,;]( |$))"
              .replace(" ", "\\s"));

  private static final Pattern WITHOUT_UNIT = Pattern.compile("[1-9][0-9]*+(?! \\w*B)");
  private static final List<String> BYTE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  /** Modules with their own part of the page, in order. */
  private static final List<String> MODULES =
      List.of(
          "state",
          "chat",
          "kvs",
          "log-service",
          "files",
          "dashboard",
          "healing",
          "results",
          "clients",
          "log");

  private static final SettingsSchema SCHEMA = SettingsSchema.ofReference();
  private static final Map<String, String> LIVE = LiveNames.byKey();

  private SettingsPage() {}

  /** Returns the part of the kernel, which comes first. */
  static String ofKernel() {
    return HEAD + sections("", ClusterToml::alone);
  }

  /**
   * Returns the part of the command, which is not on the class path. Its comments have the ranges.
   */
  static String ofCommand() {
    return ofModule("cli") + ofModule("child-jvms");
  }

  private static String ofModule(String module) {
    Path file = docs().resolveSibling(module + "/src/main/resources/reference.conf");
    Config defaults = ConfigFactory.parseFile(file.toFile()).getConfig(NodeSettings.ROOT);
    return sections(
        defaults,
        defaults.entrySet().stream().map(Map.Entry::getKey).toList(),
        key -> {
          ConfigValue value = defaults.getValue(key);
          return "\n### %s\n\nDefault: `%s`.\n\n%s\n"
              .formatted(key, value.render(ConfigRenderOptions.concise()), commentOf(value));
        });
  }

  /**
   * Returns the sections of one module.
   *
   * @param first the prefix of the module's keys
   * @param reading reads the module's settings from a file, or throws
   */
  static String sections(String first, Consumer<ClusterToml> reading) {
    Config defaults = SCHEMA.defaults();
    return sections(
        defaults,
        SCHEMA.types().keySet().stream().filter(key -> key.startsWith(first)).toList(),
        key -> entry(key, defaults.getValue(key), reading));
  }

  private static String sections(
      Config defaults, Collection<String> unsorted, Function<String, String> entry) {
    List<String> keys =
        unsorted.stream()
            .sorted(Comparator.comparingInt(key -> defaults.getValue(key).origin().lineNumber()))
            .toList();
    var text = new StringBuilder();
    String section = "";
    for (String key : keys) {
      if (!section.equals(sectionOf(key))) {
        section = sectionOf(key);
        text.append("\n## [").append(section).append("]\n");
      }
      text.append(entry.apply(key));
    }
    return text.toString();
  }

  /**
   * Returns the current part of a module in the page, after replacing it by {@code generated} if
   * the system property {@code settings.write} is set.
   *
   * @param module the section of the module; empty for the kernel
   * @param generated the expected part
   */
  static String part(String module, String generated) throws IOException {
    Path page = docs().resolve("settings.md");
    String text = Files.readString(page);
    int from = module.isEmpty() ? 0 : beginOf(module, text);
    int to =
        MODULES.stream()
            .mapToInt(each -> beginOf(each, text))
            .filter(begin -> begin > from)
            .min()
            .orElse(text.length());
    if (!Boolean.getBoolean("settings.write")) {
      return text.substring(from, to);
    }
    Files.writeString(page, text.substring(0, from) + generated + text.substring(to));
    return generated;
  }

  private static int beginOf(String module, String text) {
    int begin = text.indexOf("\n## [%s]\n".formatted(module));
    return begin < 0 ? text.length() : begin;
  }

  static Path docs() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(here.resolve("runtime-api"))) {
      here = Objects.requireNonNull(here.getParent(), "these tests run inside the project");
    }
    return here.resolve("docs");
  }

  private static String sectionOf(String key) {
    return key.substring(0, key.lastIndexOf('.'));
  }

  private static String entry(String key, ConfigValue value, Consumer<ClusterToml> reading) {
    String limit = limit(key, reading);
    String live = LIVE.containsKey(key) ? " Live: `%s`.".formatted(LIVE.get(key)) : "";
    boolean isSwitch = SCHEMA.type(key) == KeyType.SWITCH;
    String comment = limit.isEmpty() ? commentOf(value) : withoutRange(commentOf(value));
    return "\n### %s\n\nDefault: `%s`. %s%s.%s\n\n%s\n"
        .formatted(
            key,
            isSwitch
                ? SCHEMA.defaults().getBoolean(key)
                : value.render(ConfigRenderOptions.concise()),
            capital(Objects.requireNonNull(KINDS.get(SCHEMA.type(key)))),
            limit.isEmpty()
                ? ""
                : ": " + (SCHEMA.type(key) == KeyType.SIZE ? withByteUnits(limit) : limit),
            live,
            isSwitch ? inBooleans(comment) : comment);
  }

  private static String commentOf(ConfigValue value) {
    return value.origin().comments().stream().map(String::strip).collect(Collectors.joining("\n"));
  }

  /** Removes the range from a comment, which has it for the readers of the file and for IDEs. */
  private static String withoutRange(String comment) {
    return RANGE.matcher(comment).replaceFirst("").replace("1 to 100 %", "in percent");
  }

  private static String withByteUnits(String limit) {
    return WITHOUT_UNIT
        .matcher(limit)
        .replaceAll(number -> {
          long bytes = Long.parseLong(number.group());
          int unit = Math.min(Long.numberOfTrailingZeros(bytes) / 10, BYTE_UNITS.size() - 1);
          return (bytes >> (10 * unit)) + " " + BYTE_UNITS.get(unit);
        });
  }

  /** Returns a comment with the values of TOML, which has no bare {@code on} and {@code off}. */
  private static String inBooleans(String comment) {
    return comment.replaceAll("\\bon:", "`true`:").replaceAll("\\boff:", "`false`:");
  }

  private static String capital(String text) {
    return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }

  /**
   * Returns the limits from the message for an invalid value, with durations as a reader expects
   * them.
   */
  private static String limit(String key, Consumer<ClusterToml> reading) {
    for (String extreme : Objects.requireNonNull(INVALID_VALUES.get(SCHEMA.type(key)))) {
      try {
        reading.accept(ClusterToml.parse("page", key + " = " + extreme));
      } catch (WrongSettingsException refused) {
        Matcher said = LIMIT.matcher(refused.refusals().getFirst());
        if (said.find()) {
          return (said.group(1) == null ? "" : "not ")
              + said.group(2)
                  .replaceAll(" PT[0-9]+S$", "")
                  .replace("PT720H", "30 d")
                  .replace("PT8760H", "365 d")
                  .replaceAll("PT([0-9]+)H", "$1 h")
                  .replace("PT1M", "1 minute")
                  .replaceAll("PT([0-9]+)M", "$1 minutes");
        }
      }
    }
    return "";
  }
}
