package io.cusinart.core.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Reads the files {@code reference.conf} that have settings under one root. Reading those of all
 * libraries would take a third of the run time of a short command. Stateless.
 */
public final class ReferenceConf {

  /** The defaults of the runtime, which each start needs several times. */
  private static final class Defaults {

    static final Optional<Config> PARSED = tryToParse();

    private static Optional<Config> tryToParse() {
      try {
        return Optional.of(parse(NodeSettings.ROOT));
      } catch (ConfigException | UncheckedIOException | RuntimeFailure _) {
        // Each caller parses the files again, and so gets the exception itself instead of an Error.
        return Optional.empty();
      }
    }
  }

  private ReferenceConf() {}

  /**
   * Returns the settings without resolving them, since resolving would add the system properties.
   */
  public static Config read(String root) {
    return root.equals(NodeSettings.ROOT) && Defaults.PARSED.isPresent()
        ? Defaults.PARSED.get()
        : parse(root);
  }

  /** Returns whether a setting has its value from a {@code reference.conf}, so that it is unset. */
  public static boolean isDefault(Config config, String key) {
    return config.getValue(key).origin().description().contains("reference.conf");
  }

  private static Config parse(String root) {
    try {
      Config all = ConfigFactory.empty();
      ClassLoader loader = ReferenceConf.class.getClassLoader();
      for (URL each : Collections.list(loader.getResources("reference.conf"))) {
        if (contains(each, root)) {
          all = all.withFallback(ConfigFactory.parseURL(each));
        }
      }
      requireMerged(all, root);
      return all;
    } catch (IOException broken) {
      throw new UncheckedIOException("cannot read reference.conf", broken);
    }
  }

  /**
   * Returns the settings below {@code cusinart} in the files that only the program's class loader
   * finds, such as those in the jars of {@code --lib}.
   */
  static Config readPlugins() {
    ClassLoader own = ReferenceConf.class.getClassLoader();
    ClassLoader program = ProgramClassLoader.ofCaller();
    Config all = ConfigFactory.empty();
    if (program.equals(own)) {
      return all;
    }
    try {
      List<String> known = own.resources("reference.conf").map(URL::toString).toList();
      for (URL each : Collections.list(program.getResources("reference.conf"))) {
        if (!known.contains(each.toString()) && contains(each, NodeSettings.ROOT)) {
          all = all.withFallback(ConfigFactory.parseURL(each).withOnlyPath(NodeSettings.ROOT));
        }
      }
      return all.resolve();
    } catch (IOException broken) {
      throw new UncheckedIOException("cannot read reference.conf", broken);
    }
  }

  private static void requireMerged(Config all, String root) {
    if (root.equals(NodeSettings.ROOT) && !all.hasPath(root + ".node")) {
      throw new RuntimeFailure.Invalid(
          "the settings cusinart.node are missing; a fat jar must merge the reference.conf of all"
              + " jars: give maven-shade-plugin an AppendingTransformer for reference.conf");
    }
  }

  private static boolean contains(URL file, String root) throws IOException {
    try (InputStream in = file.openStream()) {
      // The root is ASCII, so the bytes need not be decoded.
      return new String(in.readAllBytes(), ISO_8859_1).contains(root);
    }
  }

  /** Returns the settings under this root that {@code ConfigFactory.load()} would return. */
  public static Config load(String root) {
    // Read first, because the initializer of the schema would wrap a failure in an Error.
    Config reference = read(root).withFallback(readPlugins());
    try {
      return SettingsSchema.ofReference()
          .withTypedValues(
              ConfigFactory.defaultOverrides()
                  .withFallback(ConfigFactory.defaultApplication(ProgramClassLoader.ofCaller()))
                  .withFallback(reference)
                  .resolve());
    } catch (ConfigException.UnresolvedSubstitution _) {
      // Loads all files, because the application's configuration refers to settings of libraries.
      return ConfigFactory.load(ProgramClassLoader.ofCaller());
    }
  }
}
