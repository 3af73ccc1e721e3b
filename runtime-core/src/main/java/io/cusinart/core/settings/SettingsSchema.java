package io.cusinart.core.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.core.settings.values.KeyType;
import io.cusinart.core.settings.values.TypedValue;
import java.util.Collections;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The keys, types and defaults of all settings, read from {@code reference.conf}. Keys lack the
 * leading {@code cusinart.}. Immutable.
 */
final class SettingsSchema {

  private static final SettingsSchema OF_REFERENCE = read();

  private final Config defaults;
  private final SortedMap<String, KeyType> types;

  private SettingsSchema(Config defaults) {
    var byKey = new TreeMap<String, KeyType>();
    defaults.entrySet().forEach(each -> byKey.put(each.getKey(), KeyType.of(each.getValue())));
    this.defaults = defaults;
    this.types = Collections.unmodifiableSortedMap(byKey);
  }

  /** Returns the schema of the runtime's modules and of the calling program's plugins. */
  static SettingsSchema ofReference() {
    Config plugins = ReferenceConf.readPlugins();
    return plugins.isEmpty()
        ? OF_REFERENCE
        : new SettingsSchema(
            OF_REFERENCE.defaults.withFallback(plugins.getConfig(NodeSettings.ROOT)));
  }

  private static SettingsSchema read() {
    return new SettingsSchema(
        ReferenceConf.read(NodeSettings.ROOT)
            .withOnlyPath(NodeSettings.ROOT)
            .resolve()
            .getConfig(NodeSettings.ROOT));
  }

  /** Returns the default values. */
  Config defaults() {
    return defaults;
  }

  SortedMap<String, KeyType> types() {
    return types;
  }

  KeyType type(String key) {
    return Objects.requireNonNull(types.get(key), "a known key");
  }

  /** Returns the configuration with the values of known keys normalized for their types. */
  Config withTypedValues(Config all) {
    Config typed = all;
    for (var each : types.entrySet()) {
      String path = NodeSettings.ROOT + "." + each.getKey();
      if (all.hasPath(path)
          && all.getValue(path).unwrapped() instanceof String text
          && !each.getValue().fits(all, path)) {
        Object spelled = TypedValue.normalize(each.getValue(), text);
        ConfigValue value =
            ConfigValueFactory.fromAnyRef(spelled).withOrigin(all.getValue(path).origin());
        Config changed = typed.withValue(path, value);
        typed = each.getValue().fits(changed, path) ? changed : typed;
      }
    }
    return typed;
  }

  boolean isSection(String path) {
    return types.keySet().stream().anyMatch(key -> key.startsWith(path + "."));
  }

  /** Returns the key or section most similar to this unknown path, if one is similar enough. */
  Optional<String> nearest(String path) {
    Stream<String> sections =
        types.keySet().stream().map(key -> key.substring(0, key.indexOf('.'))).distinct();
    return Stream.concat(sections, types.keySet().stream())
        .min(Comparator.comparingInt(known -> distance(path, known)))
        .filter(known -> distance(path, known) <= 1 + Math.min(path.length(), known.length()) / 4);
  }

  /** Returns the edit distance of two keys. A key in the wrong section has a distance of 1. */
  private static int distance(String path, String known) {
    return Math.min(editDistance(path, known), 1 + editDistance(last(path), last(known)));
  }

  private static String last(String path) {
    return path.substring(path.lastIndexOf('.') + 1);
  }

  /** Returns the Levenshtein distance. */
  private static int editDistance(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int i = 0; i <= to.length(); i++) {
      row[i] = i;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int changed = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[to.length()];
  }

  /** Appends a name to the path of its section, with quotes if the name needs them. */
  static String path(String section, String name) {
    String quoted = ConfigUtil.joinPath(name);
    return section.isEmpty() ? quoted : section + "." + quoted;
  }
}
