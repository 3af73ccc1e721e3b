package io.cusinart.core.code.environment;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Loads configurations as {@link ConfigFactory} does, but with the properties and variables of a
 * shipped build. Typesafe Config is a library of the worker, so it would read the worker's.
 * Thread-safe.
 */
public final class BuildConfig {

  private record Variables(BuildEnvironment build, ConfigResolver next) implements ConfigResolver {

    @Override
    public @Nullable ConfigValue lookup(String path) {
      String value = build.variables().get(path);
      return value == null ? next.lookup(path) : asVariable(ConfigValueFactory.fromAnyRef(value));
    }

    @Override
    public ConfigResolver withFallback(ConfigResolver last) {
      return new Variables(build, next.withFallback(last));
    }
  }

  private static final String OVERRIDE_PREFIX = "CONFIG_FORCE_";
  private static final Pattern UNDERSCORES = Pattern.compile("_+");

  private final ClassLoader loader;
  private final BuildEnvironment build;
  private volatile @Nullable Config cachedDefault;

  /** Creates the source of configurations for the build that has this loader. */
  public BuildConfig(ClassLoader shipped) {
    this.loader = shipped;
    this.build = BuildEnvironment.of(shipped);
  }

  /** Loads a configuration, given the arguments of any {@code ConfigFactory.load}. */
  public Config load(List<Object> arguments) {
    ConfigParseOptions parsing =
        find(arguments, ConfigParseOptions.class).orElseGet(ConfigParseOptions::defaults);
    ClassLoader source = find(arguments, ClassLoader.class).orElseGet(parsing::getClassLoader);
    boolean isDefault = loader.equals(source) && arguments.stream().allMatch(loader::equals);
    Config known = cachedDefault;
    if (isDefault && known != null) {
      return known;
    }
    ConfigParseOptions options = parsing.setClassLoader(source);
    Config application =
        find(arguments, Config.class)
            .or(() ->
                find(arguments, String.class)
                    .map(name -> ConfigFactory.parseResourcesAnySyntax(name, options)))
            .orElseGet(() -> parseApplication(options));
    Config loaded =
        resolve(
            overrides()
                .withFallback(application)
                .withFallback(ConfigFactory.defaultReferenceUnresolved(source)),
            find(arguments, ConfigResolveOptions.class).orElseGet(ConfigResolveOptions::defaults));
    if (isDefault) {
      cachedDefault = loaded;
    }
    return loaded;
  }

  private static <T> Optional<T> find(List<Object> arguments, Class<T> type) {
    return arguments.stream().filter(type::isInstance).map(type::cast).findFirst();
  }

  private Config parseApplication(ConfigParseOptions options) {
    ConfigParseOptions required = options.setAllowMissing(false);
    return Optional.ofNullable(build.property("config.resource"))
        .map(name -> ConfigFactory.parseResources(name.replaceFirst("^/", ""), required))
        .or(() ->
            Optional.ofNullable(build.property("config.file"))
                .map(name -> ConfigFactory.parseFile(new File(name), required)))
        .orElseGet(() -> ConfigFactory.defaultApplication(options));
  }

  /** Returns the settings that take precedence over all files. */
  public Config overrides() {
    return Boolean.parseBoolean(build.property("config.override_with_env_vars"))
        ? variableOverrides().withFallback(properties())
        : properties();
  }

  /** Returns the settings that the variables with the prefix {@code CONFIG_FORCE_} stand for. */
  public Config variableOverrides() {
    var all = new Properties();
    build
        .variables()
        .forEach((name, value) -> {
          if (name.startsWith(OVERRIDE_PREFIX)) {
            all.setProperty(pathOf(name), value);
          }
        });
    return ConfigFactory.parseProperties(
        all, ConfigParseOptions.defaults().setOriginDescription("env variables overrides"));
  }

  /** One, two and three underscores stand for a dot, a hyphen and an underscore. */
  private static String pathOf(String variable) {
    return UNDERSCORES
        .matcher(variable.substring(OVERRIDE_PREFIX.length()))
        .replaceAll(found ->
            switch (found.group().length()) {
              case 1 -> ".";
              case 2 -> "-";
              case 3 -> "_";
              default ->
                  throw new ConfigException.BadPath(
                      variable, "use at most three underscores in a row");
            });
  }

  /** Returns the system properties. */
  public Config properties() {
    var all = (Properties) build.properties().clone();
    // It would turn java.version into an object.
    all.remove("java.version.date");
    return ConfigFactory.parseProperties(
        all, ConfigParseOptions.defaults().setOriginDescription("system properties"));
  }

  /** Returns the environment variables. */
  public Config variables() {
    var all = new Properties();
    all.putAll(build.variables());
    Config marked = ConfigFactory.empty("env variables");
    for (var each : ConfigFactory.parseProperties(all).entrySet()) {
      marked = marked.withValue(each.getKey(), asVariable(each.getValue()));
    }
    return marked;
  }

  /** Config knows by the origin of a value that it may have to hide it. */
  private static ConfigValue asVariable(ConfigValue value) {
    return value.withOrigin(ConfigFactory.systemEnvironment().origin());
  }

  /** Replaces the substitutions of a configuration. */
  public Config resolve(Config config, ConfigResolveOptions options) {
    return config.resolve(
        options.getUseSystemEnvironment()
            ? ConfigResolveOptions.noSystem()
                .setAllowUnresolved(options.getAllowUnresolved())
                .appendResolver(new Variables(build, options.getResolver()))
            : options);
  }

  /** Makes the next default configuration use the present properties. */
  public void invalidateCache() {
    cachedDefault = null;
  }
}
