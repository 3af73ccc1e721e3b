package io.cusinart.core.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.transport.artery.PekkoClassLoader;
import io.netty.channel.Channel;
import java.lang.module.ModuleDescriptor.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Checks for the faults that a program's build can bring into the class path: an old Netty, another
 * Pekko, and a fat jar that has lost the defaults of libraries. Stateless.
 */
final class ClassPathCheck {

  /** The oldest Netty without known vulnerabilities; the build enforces the same floor. */
  private static final String NETTY_FLOOR = "4.2.20.Final";

  private static final String NETTY_CURE =
      "import io.cusinart:cusinart-bom, or with Spring Boot set the property netty.version to "
          + NETTY_FLOOR;

  /** Classes that came with Netty 4.2. Unlike manifests, they survive in a fat jar. */
  private static final List<String> NETTY_CLASSES =
      List.of("io/netty/channel/IoHandler.class", "io/netty/util/concurrent/Ticker.class");

  /**
   * The release of Pekko whose internals the tests check; see docs/internals/upgrading-pekko.md.
   */
  private static final PekkoRelease TESTED_PEKKO = new PekkoRelease(1, 7);

  private static final String PEKKO_ADVICE =
      "import io.cusinart:cusinart-bom before other BOMs, and set no version of Pekko yourself";

  /** From 1.7.1, the serializers of these modules call classes that pekko-actor 1.7.0 lacks. */
  private static final List<String> USERS_OF_NEW_ACTOR_CLASSES =
      List.of("pekko-cluster", "pekko-cluster-sharding", "pekko-distributed-data", "pekko-remote");

  /** The major and minor version of Pekko. */
  private record PekkoRelease(int major, int minor) {
    private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(\\D.*)?");

    static Optional<PekkoRelease> parse(String version) {
      return Optional.of(VERSION.matcher(version))
          .filter(Matcher::matches)
          .map(found ->
              new PekkoRelease(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2))));
    }

    boolean isUsable() {
      return major == TESTED_PEKKO.major && minor >= TESTED_PEKKO.minor;
    }

    @Override
    public String toString() {
      return major + "." + minor + ".x";
    }
  }

  /** Keys from the {@code reference.conf} of different jars. */
  private static final List<String> REFERENCE_KEYS =
      List.of("pekko.version", "pekko.remote.artery", "pekko.cluster.roles");

  private ClassPathCheck() {}

  /**
   * Refuses a Netty on which a node cannot run, and warns of one below the floor.
   *
   * @throws RuntimeFailure.Invalid if Netty is older than 4.2
   */
  static void requireNetty(ClassLoader loader) {
    Optional<String> old = nettyVersion().filter(ClassPathCheck::isBelowFloor);
    if (NETTY_CLASSES.stream().anyMatch(each -> loader.getResource(each) == null)) {
      throw new RuntimeFailure.Invalid(
          "Netty must be 4.2 or newer but the class path has %s; %s"
              .formatted(old.orElse("an older one"), NETTY_CURE));
    }
    old.ifPresent(version ->
        LoggerFactory.getLogger(ClassPathCheck.class)
            .warn("Netty [{}] is older than the supported version; {}", version, NETTY_CURE));
  }

  /** Returns the version in Netty's manifest; empty in a fat jar, which has the program's. */
  private static Optional<String> nettyVersion() {
    return Optional.of(Channel.class.getPackage())
        .filter(netty -> String.valueOf(netty.getImplementationTitle()).startsWith("Netty"))
        .map(Package::getImplementationVersion);
  }

  static boolean isBelowFloor(String version) {
    return version.matches("\\d+(\\.\\w+)+")
        && Version.parse(version).compareTo(Version.parse(NETTY_FLOOR)) < 0;
  }

  /**
   * Refuses a Pekko on which a node cannot run, and warns of a later minor version, in which the
   * internals that a node uses may have changed.
   *
   * <p>Different patch versions only cause a warning, except that {@code pekko-actor} 1.7.0 is
   * refused beside later cluster modules.
   *
   * @throws RuntimeFailure.Invalid if a module is older, has another major version, or has another
   *     minor version than the other modules, or if the JVM denies {@code sun.misc.Unsafe}
   */
  static void requirePekko(ClassLoader loader) {
    checkPekko(PekkoVersions.of(loader))
        .ifPresent(module ->
            LoggerFactory.getLogger(ClassPathCheck.class)
                .warn(
                    "Pekko [{}] is newer than the supported version {}, so failures of nodes may go unnoticed; {}",
                    module,
                    TESTED_PEKKO,
                    PEKKO_ADVICE));
    requireUnsafe(loader);
  }

  /** Initializes the class in which Pekko first calls {@code sun.misc.Unsafe}. */
  private static void requireUnsafe(ClassLoader loader) {
    try {
      Class.forName("org.apache.pekko.util.Unsafe", true, loader);
    } catch (ClassNotFoundException _) {
      // A later Pekko may not need it.
    } catch (ExceptionInInitializerError | NoClassDefFoundError failed) {
      var refusal =
          new RuntimeFailure.Invalid(
              "Pekko needs sun.misc.Unsafe but this JVM denies it; start the JVM with --sun-misc-unsafe-memory-access=allow, and with the module jdk.unsupported");
      refusal.initCause(failed);
      throw refusal;
    }
  }

  /** Returns the module to warn of. Pekko itself warns of a mix of patch versions. */
  static Optional<String> checkPekko(SortedMap<String, String> versions) {
    var examples = new LinkedHashMap<PekkoRelease, String>();
    versions.forEach((module, version) ->
        PekkoRelease.parse(version)
            .ifPresent(release -> examples.putIfAbsent(release, module + " " + version)));
    String found = String.join(" and ", examples.values());
    if (examples.size() > 1 || !examples.keySet().stream().allMatch(PekkoRelease::isUsable)) {
      throw new RuntimeFailure.Invalid(
          "all modules of Pekko must be %s but the class path has %s; %s"
              .formatted(TESTED_PEKKO, found, PEKKO_ADVICE));
    }
    requireActorClasses(versions);
    return examples.isEmpty() || examples.containsKey(TESTED_PEKKO)
        ? Optional.empty()
        : Optional.of(found);
  }

  private static void requireActorClasses(SortedMap<String, String> versions) {
    for (String module : USERS_OF_NEW_ACTOR_CLASSES) {
      String version = versions.getOrDefault(module, "");
      if ("1.7.0".equals(versions.get("pekko-actor")) && version.matches("1\\.7\\.[1-9].*")) {
        throw new RuntimeFailure.Invalid(
            "%s %s needs pekko-actor 1.7.1 or newer but the class path has 1.7.0; use one version for all modules of Pekko"
                .formatted(module, version));
      }
    }
  }

  /**
   * Returns the defaults of all libraries.
   *
   * @throws RuntimeFailure.Invalid if those of Pekko are missing
   */
  static Config requireReference(ClassLoader loader) {
    try {
      Config reference = PekkoClassLoader.defaultReference(loader);
      for (String key : REFERENCE_KEYS) {
        if (!reference.hasPath(key)) {
          throw notMerged("the setting " + key + " is missing");
        }
      }
      return reference;
    } catch (ConfigException.UnresolvedSubstitution unresolved) {
      throw notMerged(String.valueOf(unresolved.getMessage()));
    }
  }

  private static RuntimeFailure notMerged(String fault) {
    return new RuntimeFailure.Invalid(
        fault
            + "; a fat jar must merge the reference.conf of all jars:"
            + " give maven-shade-plugin an AppendingTransformer for reference.conf");
  }
}
