package io.cusinart.spring.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.api.NodeInfo;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.serialization.exceptions.ListedExceptions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.spring.CusinartCustomizer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Starts a node for an application. Immutable.
 *
 * @param packages the packages of the application, whose exceptions keep their classes
 * @param entities the names of its JPA classes, which may be in other packages
 */
record NodeLauncher(
    Environment environment,
    List<String> packages,
    List<String> entities,
    List<CusinartCustomizer> customizers,
    NodeHooks hooks) {

  private static final String DEFAULT_NAME = "node";
  private static final int MAX_NAME_PREFIX = 40;
  private static final Duration JOIN_GRACE = Duration.ofSeconds(5);
  private static final String EXCEPTIONS = "cusinart.serialization.exceptions";
  private static final String APPLICATION_CLASSES = "cusinart.serialization.application-classes";

  /** The packages that an application shares with its libraries, or with the platform. */
  private static final String SHARED_PACKAGES =
      "|com|io|net|org|org\\.springframework|(javax|com\\.sun|sun|scala)(\\..*)?";

  /** The settings and extensions of a node that is about to start. */
  record Plan(NodeSettings settings, Extensions extensions) {
    List<String> listedExceptions() {
      return extensions.plugins().config().map(ListedExceptions::from).orElseThrow();
    }
  }

  /** Starts a worker or a client. Blocks. */
  Cusinart launch(Plan plan) {
    Cusinart node =
        plan.settings().worker()
            ? Cusinart.start(plan.settings(), plan.extensions(), hooks)
            : Cusinart.connect(plan.settings(), plan.extensions(), hooks);
    awaitJoining(node);
    return node;
  }

  /**
   * Gives a node that joins in the background some time, so that the application's first tasks are
   * not rejected although the cluster is running.
   */
  private static void awaitJoining(Cusinart node) {
    var joined = new CountDownLatch(1);
    var listener =
        new IncarnationListener() {
          @Override
          public void began(NodeInfo self) {
            joined.countDown();
          }

          @Override
          public void ended(NodeInfo self) {}
        };
    try (var _ = node.onIncarnation(listener)) {
      var _ = joined.await(JOIN_GRACE.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reads the environment and calls the customizers. */
  Plan plan() {
    Config config = readConfig();
    NodeSettings settings = NodeSettings.from(config);
    Extensions extensions = Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config));
    for (CusinartCustomizer each : customizers) {
      settings = each.settings(settings);
      extensions = each.extensions(extensions);
    }
    if (extensions.plugins().config().isEmpty()) {
      extensions = extensions.withPlugins(extensions.plugins().withConfig(config));
    }
    return new Plan(withDefaultName(settings), extensions);
  }

  /** In order of precedence: Spring, {@code application.conf}, the starter, the modules. */
  private Config readConfig() {
    Config reference = ReferenceConf.read(SpringSettings.ROOT);
    // Without a syntax, application.properties would be read too, but not as Spring reads it.
    Config application =
        ConfigFactory.defaultApplication(
            ConfigParseOptions.defaults().setSyntax(ConfigSyntax.CONF));
    Config given =
        SpringSettings.read(environment, reference.withOnlyPath(SpringSettings.ROOT).resolve())
            .withFallback(application);
    // Other sections may refer to settings of libraries, which are not read here.
    var partly = ConfigResolveOptions.defaults().setAllowUnresolved(true);
    boolean worker = NodeSettings.from(given.withFallback(reference).resolve(partly)).worker();
    Config config =
        given.withFallback(starterDefaults(worker)).withFallback(reference).resolve(partly);
    if (ExceptionUnwrapper.isEnabled(environment)) {
      config = withEntries(config, EXCEPTIONS, ExceptionUnwrapper.FRAMEWORKS.stream());
    }
    return withEntries(config, APPLICATION_CLASSES, ownPackages());
  }

  private Stream<String> ownPackages() {
    return Stream.concat(packages.stream(), entities.stream().map(ClassUtils::getPackageName))
        .filter(name -> !name.matches(SHARED_PACKAGES))
        .map(name -> name + ".*");
  }

  private static Config withEntries(Config config, String list, Stream<String> added) {
    List<String> all =
        Stream.concat(config.getStringList(list).stream(), added).distinct().toList();
    return config.withValue(list, ConfigValueFactory.fromIterable(all));
  }

  private Config starterDefaults(boolean worker) {
    return ConfigFactory.parseMap(
        Map.of(
            "cusinart.cluster.leave-on-exit",
            false,
            "cusinart.node.wait-for-cluster",
            worker,
            EXCEPTIONS,
            packages.stream().filter(name -> !name.isEmpty()).map(name -> name + ".*").toList()),
        "the defaults of the starter");
  }

  /**
   * Names the node after the application. With TLS, the certificate decides on the name. A client
   * adds a suffix itself, and a data directory needs the same name at each start.
   */
  private NodeSettings withDefaultName(NodeSettings settings) {
    if (!settings.name().value().equals(DEFAULT_NAME) || settings.kernel().tls().enabled()) {
      return settings;
    }
    String name =
        environment
            .getProperty("spring.application.name", "")
            .replaceAll("[^A-Za-z0-9._-]+", "-")
            .replaceFirst("^[._-]+", "");
    String prefix =
        name.isEmpty()
            ? "application"
            : name.substring(0, Math.min(name.length(), MAX_NAME_PREFIX));
    return settings.withName(
        settings.worker() && settings.kernel().data().directory().isEmpty()
            ? prefix + "-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt())
            : prefix);
  }
}
