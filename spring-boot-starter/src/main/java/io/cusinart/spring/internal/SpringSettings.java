package io.cusinart.spring.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Translates the properties below {@code cusinart} in Spring's environment into a configuration.
 * The kernel then reports unknown keys and invalid values, with the origins that are recorded here.
 * Not thread-safe.
 */
final class SpringSettings {

  static final String ROOT = "cusinart";

  private static final ConfigurationPropertyName ROOT_NAME = ConfigurationPropertyName.of(ROOT);
  private static final Logger LOG = LoggerFactory.getLogger(SpringSettings.class);

  private final Environment environment;
  private final Map<ConfigurationPropertyName, SettingNotation> notations = new HashMap<>();

  /** The paths of all known keys and sections. Spring's names are equal in any relaxed form. */
  private final Map<ConfigurationPropertyName, String> paths = new HashMap<>();

  private Config config = ConfigFactory.empty();

  private SpringSettings(Environment environment, Config reference) {
    this.environment = environment;
    for (var each : reference.withOnlyPath(ROOT).entrySet()) {
      List<String> elements = ConfigUtil.splitPath(each.getKey());
      for (int size = 1; size <= elements.size(); size++) {
        String path = ConfigUtil.joinPath(elements.subList(0, size));
        paths.put(nameOf(path), path);
      }
      notations.put(nameOf(each.getKey()), SettingNotation.of(each.getValue()));
    }
  }

  /**
   * Returns the properties that are set in the environment.
   *
   * @param reference the resolved defaults of all modules
   */
  static Config read(Environment environment, Config reference) {
    var settings = new SpringSettings(environment, reference);
    settings.addKnownKeys();
    settings.addUnknownKeys();
    return settings.config;
  }

  private static ConfigurationPropertyName nameOf(String path) {
    return ConfigurationPropertyName.adapt(path, '.');
  }

  private void addKnownKeys() {
    Binder binder = Binder.get(environment);
    paths.forEach((name, path) -> {
      SettingNotation notation = notations.get(name);
      if (notation == SettingNotation.LIST) {
        binder
            .bind(name, Bindable.listOf(String.class))
            .ifBound(list -> add(path, list, findOrigin(name)));
      } else if (notation != null) {
        binder
            .bind(name, Bindable.of(String.class))
            .ifBound(text -> add(path, notation.translate(text), findOrigin(name)));
      }
    });
  }

  private void addUnknownKeys() {
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource variables) {
        warnOfUnknownVariables(variables);
      } else if (source instanceof IterableConfigurationPropertySource names) {
        names.stream()
            .filter(name -> ROOT_NAME.isAncestorOf(name) && !isKnown(name))
            .forEach(name -> addUnknownKey(name, originIn(source, name).orElse(source.toString())));
      }
    }
  }

  private boolean isKnown(ConfigurationPropertyName name) {
    return paths.containsKey(name)
        || (notations.get(name.getParent()) == SettingNotation.LIST
            && name.getLastElement(Form.UNIFORM).matches("[0-9]+"));
  }

  /** Adds the name up to its first unknown element, without its value, which may be a secret. */
  private void addUnknownKey(ConfigurationPropertyName name, String origin) {
    ConfigurationPropertyName parent = name.getParent();
    String parentPath = paths.get(parent);
    if (parentPath == null) {
      addUnknownKey(parent, origin);
    } else if (notations.containsKey(parent)) {
      add(parentPath, Map.of(name.getLastElement(Form.ORIGINAL), "…"), origin);
    } else {
      add(parentPath + "." + ConfigUtil.joinPath(name.getLastElement(Form.ORIGINAL)), "", origin);
    }
  }

  /**
   * Unknown variables are not errors, because the launcher has its own, and Kubernetes defines some
   * for each Service whose name begins with {@code cusinart}.
   */
  private void warnOfUnknownVariables(SystemEnvironmentPropertySource variables) {
    Set<String> known =
        paths.values().stream().map(SpringSettings::lettersOf).collect(Collectors.toSet());
    for (String variable : variables.getPropertyNames()) {
      String[] words = variable.split("_", 3);
      if (words.length == 3
          && paths.containsKey(nameOf(words[0] + "." + words[1]))
          && !known.contains(lettersOf(variable.replaceFirst("_[0-9]+_?$", "")))) {
        LOG.warn(
            "The environment variable [{}] is not a setting and is ignored; docs/settings.md lists all settings",
            variable);
      }
    }
  }

  private static String lettersOf(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
  }

  private void add(String path, Object value, String origin) {
    ConfigValue located = ConfigValueFactory.fromAnyRef(value, origin);
    config = config.withValue(path, located);
  }

  private String findOrigin(ConfigurationPropertyName name) {
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      Optional<String> origin =
          originIn(source, name).or(() -> originIn(source, name.append("[0]")));
      if (origin.isPresent()) {
        return origin.get();
      }
    }
    return "Spring's environment";
  }

  private static Optional<String> originIn(
      ConfigurationPropertySource source, ConfigurationPropertyName name) {
    // The kernel accepts some keys that are not settings, but only with this origin.
    boolean system =
        source.getUnderlyingSource() instanceof PropertiesPropertySource properties
            && properties
                .getName()
                .equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    return Optional.ofNullable(source.getConfigurationProperty(name))
        .map(ConfigurationProperty::getOrigin)
        .map(origin -> system ? "system properties" : origin.toString());
  }
}
