package io.cusinart.core.plugins;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.services.PluginOptions;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The plugins that a node knows, and the rules for which of them start. Immutable. */
public final class PluginCatalog {

  /** Ends the name of a section where the name of its service is taken, as by {@code log}. */
  private static final String SECTION_SUFFIX = "-service";

  /** The modules that provide well-known types, for nodes that lack them. */
  private static final Map<String, String> MODULES =
      Map.of(
          "io.cusinart.api.state.StateManager", "ddata-state",
          "io.cusinart.api.ResultStore", "sharding");

  /** A name, because the package of actors depends on this one. */
  private static final String PEER_ACTOR = "io.cusinart.core.actors.PeerActor";

  private final List<NodePlugin> plugins;
  private final PluginOptions options;

  PluginCatalog(PluginOptions options, List<NodePlugin> discovered) {
    var byKey = new LinkedHashMap<String, NodePlugin>();
    for (NodePlugin each : discovered) {
      NodePlugin other = byKey.put(checkedKey(each), each);
      if (other != null) {
        throw new RuntimeFailure.Invalid(
            "the plugins %s and %s are both named [%s]; rename one of them"
                .formatted(other.getClass().getName(), each.getClass().getName(), keyOf(each)));
      }
    }
    options.plugins().forEach(each -> byKey.remove(checkedKey(each)));
    this.plugins =
        Stream.concat(byKey.values().stream(), options.plugins().stream())
            .sorted(Comparator.comparingInt(NodePlugin::order))
            .toList();
    this.options = options;
  }

  /**
   * Finds the plugins of a class loader.
   *
   * @throws RuntimeFailure.Invalid if one cannot be loaded, or its name is invalid or taken
   */
  static PluginCatalog discover(PluginOptions options, ClassLoader loader) {
    return discover(options, loader, _ -> true);
  }

  /**
   * Finds the plugins that have a name or check their settings. Others are not instantiated,
   * because their constructors may expect to run only on a node.
   */
  public static PluginCatalog discoverForValidation(PluginOptions options, ClassLoader loader) {
    return discover(
        options,
        loader,
        type ->
            Stream.of(type.getMethods())
                .anyMatch(method ->
                    method.getName().matches("name|checkSettings")
                        && method.getDeclaringClass() != NodePlugin.class));
  }

  private static PluginCatalog discover(
      PluginOptions options, ClassLoader loader, Predicate<Class<?>> wanted) {
    try {
      return new PluginCatalog(
          options,
          ServiceLoader.load(NodePlugin.class, loader).stream()
              .filter(provider -> wanted.test(provider.type()))
              .map(ServiceLoader.Provider::get)
              .toList());
    } catch (ServiceConfigurationError | LinkageError failed) {
      throw failure("a plugin cannot be loaded", failed);
    }
  }

  static RuntimeFailure failure(String problem, Throwable cause) {
    Throwable inner = cause.getCause();
    // The message of the service loader omits what the constructor has thrown.
    String reason =
        cause instanceof ServiceConfigurationError && inner != null
            ? cause + ": " + inner
            : cause.toString();
    String advice =
        cause instanceof ConfigException.Missing || inner instanceof ConfigException.Missing
            ? "define the setting in a reference.conf in its jar, or beside its source file"
            : "correct it, or leave out its --lib";
    // The message of a missing setting lists each jar that has defaults.
    String brief = reason.replaceFirst("merge of .*: (?=No configuration)", "");
    var failure = new RuntimeFailure.Invalid("%s (%s); %s".formatted(problem, brief, advice));
    failure.initCause(cause);
    return failure;
  }

  private static String checkedKey(NodePlugin plugin) {
    if (plugin.name().filter(name -> !name.matches("[a-z][a-z0-9-]{0,31}")).isPresent()) {
      throw new RuntimeFailure.Invalid(
          "the name of the plugin %s must be 1 to 32 of a-z 0-9 - and begin with a letter but is [%s]"
              .formatted(plugin.getClass().getName(), keyOf(plugin)));
    }
    return keyOf(plugin);
  }

  /** Returns the name of a plugin, or that of its class if it has none. */
  static String keyOf(NodePlugin plugin) {
    return plugin.name().orElseGet(() -> plugin.getClass().getName());
  }

  /** Returns the services that the options and the configuration of a worker enable. */
  public static List<String> enabledBy(PluginOptions options, Config config) {
    return Stream.concat(
            options.services().stream(), config.getStringList("cusinart.node.services").stream())
        .distinct()
        .toList();
  }

  /** Returns the service that a section below {@code cusinart} belongs to. */
  public static String serviceOf(String section, Collection<String> enabled) {
    return enabled.contains(section) ? section : section.replaceFirst(SECTION_SUFFIX + "$", "");
  }

  /** Returns the full keys of the settings named {@code port} in the section of a service. */
  public static List<String> portSettings(String service, Config config) {
    String suffixed = "cusinart." + service + SECTION_SUFFIX;
    String section = config.hasPath(suffixed) ? suffixed : "cusinart." + service;
    if (!config.hasPath(section) || !(config.getValue(section) instanceof ConfigObject)) {
      return List.of();
    }
    return config.getConfig(section).entrySet().stream()
        .map(each -> section + "." + each.getKey())
        .filter(key -> key.endsWith(".port"))
        .sorted()
        .toList();
  }

  /** Returns the names of all plugins that have one, in alphabetical order. */
  List<String> names() {
    return plugins.stream().flatMap(each -> each.name().stream()).sorted().toList();
  }

  /**
   * Returns the plugins that start with the node, in order.
   *
   * @throws IllegalArgumentException if no plugin has one of the names
   */
  public List<NodePlugin> atStart(Collection<String> enabled) {
    for (String name : enabled) {
      if (!names().contains(name)) {
        throw new IllegalArgumentException(
            "there is no service [%s]; choose from %s, or %s"
                .formatted(HealthIssue.oneLine(name, 80), names(), adviceForUnknown(name)));
      }
    }
    boolean unnamed = options.mode() == PluginOptions.Mode.PROCESS;
    return plugins.stream()
        .filter(each ->
            options.plugins().contains(each) || each.name().map(enabled::contains).orElse(unnamed))
        .toList();
  }

  private static String adviceForUnknown(String service) {
    return service.matches(".*\\.(java|jar)")
        ? "pass this file to --lib instead"
        : "add the jar of its plugin (--lib), which must list the class in META-INF/services/%s; --lib FILE.java does that for you, and a PeerActor needs no --service"
            .formatted(NodePlugin.class.getName());
  }

  /** Returns the plugins that start with the node or may start later, in order. */
  public List<NodePlugin> mayStart(Collection<String> enabled) {
    List<NodePlugin> atStart = atStart(enabled);
    return plugins.stream()
        .filter(each -> atStart.contains(each) || mayStartOnDemand(each))
        .toList();
  }

  /** Returns the plugin with this key, if it may start on demand. */
  Optional<NodePlugin> onDemand(String key) {
    return plugins.stream()
        .filter(each -> keyOf(each).equals(key) && mayStartOnDemand(each))
        .findFirst();
  }

  private boolean mayStartOnDemand(NodePlugin plugin) {
    return plugin.startsOnDemand() || options.mode() == PluginOptions.Mode.LOCAL;
  }

  List<Class<?>> declaredTypes() {
    return plugins.stream().flatMap(each -> each.provides().stream()).toList();
  }

  private Stream<NodePlugin> providersOf(Class<?> type) {
    return plugins.stream().filter(each -> each.provides().contains(type));
  }

  /** Returns the first plugin that declares a type and may start on demand. */
  Optional<NodePlugin> providerOf(Class<?> type) {
    return providersOf(type).filter(this::mayStartOnDemand).findFirst();
  }

  /**
   * Returns the plugins to start when a type is missing. Those without a name need not declare
   * their types, so a local cluster tries all of them.
   */
  List<NodePlugin> candidatesFor(Class<?> type) {
    return providerOf(type)
        .map(List::of)
        .orElseGet(() ->
            plugins.stream()
                .filter(each -> each.name().isEmpty() && mayStartOnDemand(each))
                .toList());
  }

  /** Returns what a user must do so that a node provides a type. */
  String adviceFor(Class<?> type) {
    Optional<String> service = providersOf(type).flatMap(each -> each.name().stream()).findFirst();
    boolean process = options.mode() == PluginOptions.Mode.PROCESS;
    if (service.isPresent()) {
      return process
          ? "start the nodes with --service " + service.get()
          : "add \"%s\" to cusinart.node.services, or to Extensions.withServices"
              .formatted(service.get());
    }
    String module = MODULES.get(type.getName());
    if (module != null) {
      return "add the dependency io.cusinart:" + module;
    }
    if (isPeerActor(type)) {
      return "a peer actor runs on the workers that have started it, as with --lib FILE.java; call it from a task there, with task.service";
    }
    return "provide it in a NodePlugin with KernelServices.provide, and "
        + (process
            ? "start the nodes with --lib JAR, and with --service NAME if the plugin has a name"
            : "enable that plugin with Extensions.withServices or withPlugins");
  }

  private static boolean isPeerActor(Class<?> type) {
    Class<?> parent = type.getSuperclass();
    return parent != null && (parent.getName().equals(PEER_ACTOR) || isPeerActor(parent));
  }
}
