package io.cusinart.core.code;

import static io.cusinart.core.code.BuildClassLoader.belongsToNode;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/**
 * Checksums of the contents of a class path, which do not depend on how they are packaged: a class
 * folder equals the jar that was made of it. Immutable.
 *
 * @param sums the checksum of the classes of each package, and of the resources of each directory.
 *     The keys of resources begin with a slash
 */
record BuildDigest(Map<String, Long> sums) {
  static final BuildDigest EMPTY = new BuildDigest(Map.of());

  private static final String SERVICES = "META-INF/services/";

  /** The settings of the application, which are compared without those of the runtime. */
  static final String APPLICATION_CONF = "application.conf";

  /** Files that merged jars combine or drop, or that only configure the runtime or logging. */
  private static final Pattern IGNORED =
      Pattern.compile(
          "module-info\\.class|(reference|version|cusinart-node)\\.conf|logback(-test)?\\.xml"
              + "|simplelogger\\.properties|(LICENSE|NOTICE|COPYING)[^/]*");

  /** Collects the files of a class path in its order. Not thread-safe. */
  static final class Builder {
    private final Set<String> seen = new HashSet<>();
    private final Map<String, Long> sums = new HashMap<>();

    /** Adds a file unless an earlier one hides it. Returns its key, or empty if it is ignored. */
    Optional<String> add(String name, long crc) {
      Optional<String> key = keyOf(name);
      if (key.isPresent() && seen.add(name)) {
        long mixed =
            new SplittableRandom(((long) name.hashCode() << Integer.SIZE) | crc).nextLong();
        sums.merge(key.get(), mixed, Long::sum);
      }
      return key;
    }

    /** Adds {@link #APPLICATION_CONF}, unless it only configures the runtime. */
    Optional<String> addSettings(byte[] file) {
      String settings = withoutRuntimeSettings(new String(file, UTF_8));
      return settings.isEmpty()
          ? Optional.empty()
          : add(APPLICATION_CONF, Integer.toUnsignedLong(settings.hashCode()));
    }

    BuildDigest build() {
      return new BuildDigest(Map.copyOf(sums));
    }
  }

  private static String withoutRuntimeSettings(String text) {
    try {
      ConfigObject own =
          ConfigFactory.parseString(text).root().withoutKey("cusinart").withoutKey("pekko");
      return own.isEmpty() ? "" : own.render(ConfigRenderOptions.concise());
    } catch (ConfigException _) {
      return text;
    }
  }

  private static Optional<String> keyOf(String name) {
    int slash = name.lastIndexOf('/');
    if (name.startsWith("META-INF/native/")) {
      return Optional.of("/" + name);
    }
    if (name.startsWith("META-INF/") && !name.startsWith("META-INF/resources/")) {
      return Optional.of("/" + name)
          .filter(
              _ -> name.startsWith(SERVICES) && !belongsToNode(name.substring(SERVICES.length())));
    }
    String directory = name.substring(0, slash + 1);
    if (slash < 0 ? IGNORED.matcher(name).matches() : belongsToNode(directory.replace('/', '.'))) {
      return Optional.empty();
    }
    return Optional.of(
        name.endsWith(".class")
            ? directory.replace('/', '.') + "*"
            : "/" + (slash < 0 ? name : directory));
  }

  /** Tests if another class path has all of these contents unchanged. It may have more. */
  boolean isContainedIn(BuildDigest other) {
    return other.sums.entrySet().containsAll(sums.entrySet());
  }

  /** Returns a package that both class paths have, but with different classes. */
  Optional<String> findDifferentPackage(BuildDigest other) {
    return sums.keySet().stream()
        .filter(key -> !key.startsWith("/") && other.sums.containsKey(key))
        .filter(key -> !Objects.equals(sums.get(key), other.sums.get(key)))
        // Of several, the application's package is usually the one with the shortest name.
        .min(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
  }
}
