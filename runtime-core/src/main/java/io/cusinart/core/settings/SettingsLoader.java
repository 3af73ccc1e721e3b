package io.cusinart.core.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import io.cusinart.core.settings.values.KeyType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Creates the settings records from a configuration, or reports all errors in it. Only the records
 * know which values are valid. The key that causes an exception is found by resetting keys to their
 * defaults until the exception changes. Not thread-safe.
 */
final class SettingsLoader {

  /**
   * System properties with the prefix {@code cusinart.} that are not settings. They are used for
   * child processes, for the log of the command and by tests.
   */
  private static final Set<String> OTHER_PROPERTIES = Set.of("parent", "log", "pekko", "test");

  /** Matches the prefix of keys, but not of class names in values. */
  private static final Pattern KEY_PREFIX = Pattern.compile("(?<![\\w.\"])cusinart\\.(?=[a-z\"])");

  private static final String SYSTEM_PROPERTIES = "system properties";
  private static final int MAX_SHOWN_LENGTH = 80;

  private final SettingsSchema schema = SettingsSchema.ofReference();
  private final List<SettingError> errors = new ArrayList<>();
  private final String rootless;
  private Config config;

  private SettingsLoader(Config root, String rootless) {
    this.config = root;
    this.rootless = rootless;
  }

  /**
   * Returns the settings in the section {@code cusinart}.
   *
   * @param rootless a file whose keys lack the prefix {@code cusinart.}; empty if there is none
   * @throws WrongSettingsException with all errors
   * @throws ConfigException if a setting is missing
   */
  static NodeSettings read(Config root, String rootless) {
    var check = new SettingsLoader(root, rootless);
    check.checkKeys("", root.root());
    return check.createSettings();
  }

  /** Reports unknown keys, and values that do not have the type of their key. */
  private void checkKeys(String section, ConfigObject object) {
    object.forEach((name, value) -> {
      String path = SettingsSchema.path(section, name);
      if (schema.types().containsKey(path)) {
        checkType(path, value);
      } else if (!schema.isSection(path)) {
        addUnknownKey(path, value);
      } else if (value instanceof ConfigObject inner) {
        checkKeys(path, inner);
      } else {
        addError(
            value, "cusinart.%s is a section with keys but is %s".formatted(path, show(value)));
        useDefault(path);
      }
    });
  }

  private void checkType(String path, ConfigValue value) {
    KeyType type = schema.type(path);
    if (config.hasPathOrNull(path) && !type.fits(config, path)) {
      addError(
          value, "cusinart.%s must be %s but is %s".formatted(path, type.allowed(), show(value)));
      useDefault(path);
    }
  }

  private void addUnknownKey(String path, ConfigValue value) {
    boolean other =
        OTHER_PROPERTIES.contains(path) && value.origin().description().equals(SYSTEM_PROPERTIES);
    if (!other) {
      addError(value, "cusinart.%s is not a setting; %s".formatted(path, suggestionFor(path)));
    }
  }

  private String suggestionFor(String path) {
    if (path.equals(NodeSettings.ROOT)) {
      return "omit the leading \"cusinart.\"";
    }
    return schema
        .nearest(path)
        .map(near -> "did you mean cusinart.%s?".formatted(near))
        .orElse("remove it; docs/settings.md lists all settings");
  }

  private NodeSettings createSettings() {
    Optional<RuntimeException> fault = firstFault(config);
    while (fault.isPresent()) {
      Optional<String> wrong = findCause(message(fault.get()));
      if (wrong.isEmpty()) {
        // If no value is wrong, a setting must be missing, which the original exception reports.
        throw errors.isEmpty() ? fault.get() : toException();
      }
      addError(config.getValue(wrong.get()), message(fault.get()));
      useDefault(wrong.get());
      fault = firstFault(config);
    }
    if (!errors.isEmpty()) {
      throw toException();
    }
    return NodeSettings.ofChecked(config);
  }

  private static Optional<RuntimeException> firstFault(Config root) {
    try {
      NodeSettings _ = NodeSettings.ofChecked(root);
      return Optional.empty();
    } catch (IllegalArgumentException | ConfigException wrong) {
      return Optional.of(wrong);
    }
  }

  /**
   * Finds the key that causes this error, which is the one whose reset to the default changes the
   * error message. If two values contradict each other, it is the key that the message names.
   */
  private Optional<String> findCause(String message) {
    return schema.types().keySet().stream()
        .filter(this::isChanged)
        .sorted(Comparator.comparing(key -> !message.startsWith("cusinart." + key + " ")))
        .filter(key ->
            !firstFault(withDefault(key)).map(SettingsLoader::message).equals(Optional.of(message)))
        .findFirst();
  }

  private boolean isChanged(String key) {
    return config.hasPathOrNull(key)
        && !config.getValue(key).equals(schema.defaults().getValue(key));
  }

  private Config withDefault(String path) {
    return config.withValue(path, schema.defaults().getValue(path));
  }

  private void useDefault(String path) {
    config = withDefault(path);
  }

  private void addError(ConfigValue value, String text) {
    SettingError error = SettingError.at(value.origin(), text);
    errors.add(
        error.place().equals(rootless)
            ? SettingError.at(value.origin(), KEY_PREFIX.matcher(text).replaceAll(""))
            : error);
  }

  private WrongSettingsException toException() {
    return new WrongSettingsException(
        errors.stream().sorted().map(SettingError::toString).toList());
  }

  private static String message(RuntimeException fault) {
    return String.valueOf(fault.getMessage());
  }

  private static String show(ConfigValue value) {
    String text = value.render(ConfigRenderOptions.concise());
    return text.length() <= MAX_SHOWN_LENGTH ? text : text.substring(0, MAX_SHOWN_LENGTH) + "…";
  }
}
