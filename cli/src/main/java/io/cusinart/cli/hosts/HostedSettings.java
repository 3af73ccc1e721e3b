package io.cusinart.cli.hosts;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.cli.options.DriverMemory;
import io.cusinart.cli.options.StopDeadline;
import io.cusinart.cli.options.UserLocale;
import io.cusinart.core.plugins.PluginCatalog;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.WrongSettingsException;
import io.cusinart.healing.plan.HealingSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The settings of the nodes on all hosts: the user's, completed for a cluster. Immutable. */
final class HostedSettings {

  private static final int DEFAULT_PORT = 7000;
  private static final int DRIVER_PORT_OFFSET = 10;

  /** The keys whose values {@code up --hosts} chooses. */
  private static final List<String> RESERVED =
      List.of(
          "cluster.size",
          "node.name",
          "node.host",
          "node.bind",
          "node.seeds",
          "node.data",
          "node.worker",
          "tls.enabled",
          "tls.directory",
          "transport.advertised-port",
          "transport.advertised-actor-port");

  /** The sections of the services that authenticate their clients when the node has TLS. */
  private static final Map<String, String> PROTECTED_SERVICES =
      Map.of("kvs", "kvs", "log", "log-service", "files", "files", "dashboard", "dashboard");

  private final HostedOptions options;
  private final UserLocale locale;
  private final SortedMap<String, String> values;
  private final Config config;

  /**
   * Completes the settings.
   *
   * @throws IllegalArgumentException if they are invalid, or two of them name the same port
   */
  HostedSettings(HostedOptions options) {
    this(options, UserLocale.ofThisJvm());
  }

  HostedSettings(HostedOptions options, UserLocale locale) {
    this.locale = locale;
    this.options = options;
    this.values = new TreeMap<>(options.settings());
    // Seeds and firewalls need fixed ports.
    values.remove("node.port", "0");
    values.remove("transport.actor-port", "0");
    int port = values.containsKey("node.port") ? parse(values).getInt("node.port") : DEFAULT_PORT;
    values.put("node.port", String.valueOf(port));
    values.putIfAbsent("transport.actor-port", String.valueOf(port + 1));
    values.putIfAbsent("drivers.first-port", String.valueOf(port + DRIVER_PORT_OFFSET));
    values.putIfAbsent("code.shipping", "true");
    values.put("node.services", render(options.services()));
    if (options.services().contains("kvs")) {
      values.putIfAbsent("kvs.tls", "true");
    }
    if ("8080".equals(values.get("health.http.port"))) {
      values.putIfAbsent("log-service.port", "8081");
    }
    this.config =
        ClusterToml.parse("cluster.toml", textOf(values))
            .of(all -> parse(values).withFallback(all.getConfig("cusinart")));
    requireDistinctPorts();
  }

  private static Config parse(Map<String, String> values) {
    return ConfigFactory.parseString(textOf(values));
  }

  /**
   * Returns the values of a user's file.
   *
   * @throws WrongSettingsException if one is invalid or reserved
   */
  static Map<String, String> valuesOf(ClusterToml file) {
    var _ = file.alone();
    Config given = file.values().getConfig("cusinart");
    for (String key : RESERVED) {
      if (given.hasPath(key)) {
        throw file.refusal(key, "is chosen by `cusinart up --hosts`; remove the setting");
      }
    }
    return given.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> render(each.getValue().unwrapped())));
  }

  /** Texts, numbers, booleans and their lists have the same form in JSON, HOCON and TOML. */
  private static String render(Object value) {
    return ConfigValueFactory.fromAnyRef(value).render(ConfigRenderOptions.concise());
  }

  private static String textOf(Map<String, String> values) {
    return values.entrySet().stream()
        .map(each -> each.getKey() + " = " + each.getValue() + "\n")
        .collect(Collectors.joining());
  }

  private void requireDistinctPorts() {
    var users = new HashMap<Integer, String>();
    portsByKey()
        .forEach((key, ports) -> {
          for (int port : ports) {
            String other = users.put(port, key);
            if (other != null) {
              throw new IllegalArgumentException(
                  "%s and %s both use port %s; change one in the file of --config"
                      .formatted(other, key, port));
            }
          }
        });
  }

  private SortedMap<String, List<Integer>> portsByKey() {
    var keys = new ArrayList<>(List.of("node.port", "transport.actor-port"));
    options.services().forEach(service -> keys.addAll(portKeysOf(service)));
    if (config.getBoolean("health.http.enabled")) {
      keys.add("health.http.port");
    }
    var ports = new TreeMap<String, List<Integer>>();
    keys.forEach(key -> ports.put(key, List.of(config.getInt(key))));
    int first = config.getInt("drivers.first-port");
    ports.put(
        "drivers.first-port",
        IntStream.range(first, first + 2 * config.getInt("drivers.max-running")).boxed().toList());
    ports.values().removeIf(each -> each.contains(0));
    return ports;
  }

  private List<String> portKeysOf(String service) {
    return PluginCatalog.portSettings(service, config.atKey("cusinart")).stream()
        .map(key -> key.substring("cusinart.".length()))
        .toList();
  }

  HostedOptions options() {
    return options;
  }

  UserLocale locale() {
    return locale;
  }

  String clusterName() {
    return config.getString("cluster.name");
  }

  int nodePort() {
    return config.getInt("node.port");
  }

  /** Returns the fixed ports of a node, with the setting of each. */
  SortedMap<Integer, String> ports() {
    var keys = new TreeMap<Integer, String>();
    portsByKey().forEach((key, ports) -> ports.forEach(port -> keys.put(port, key)));
    return keys;
  }

  /** Returns the ports at which the hosts must reach each other. */
  List<Integer> peerPorts() {
    return List.of(nodePort(), config.getInt("transport.actor-port"));
  }

  DriverMemory driverMemory() {
    return DriverMemory.of(config);
  }

  /** Returns the time after which a node that is stopped is killed. */
  Duration stopTimeout() {
    return StopDeadline.of(config.getDuration("execution.drain-timeout"));
  }

  HealingSettings healing() {
    return HealingSettings.from(config.atKey("cusinart"));
  }

  /** Returns the keys of the hosts of services that are to listen on the address of their node. */
  List<String> publishedHostKeys() {
    return options.services().stream()
        .filter(service -> !service.equals("kvs") || config.getBoolean("kvs.tls"))
        .flatMap(service -> Stream.ofNullable(PROTECTED_SERVICES.get(service)))
        .map(section -> section + ".host")
        .filter(key -> !values.containsKey(key))
        .toList();
  }

  /** Returns a line with the port of each service that has one. */
  List<String> describeServices() {
    return options.services().stream()
        .flatMap(service ->
            portKeysOf(service).stream()
                .filter(key -> key.indexOf('.') == key.lastIndexOf('.') && config.getInt(key) != 0)
                .map(
                    key -> "each node serves %s at port %s".formatted(service, config.getInt(key))))
        .toList();
  }

  /** Returns the settings whose change needs a restart, in TOML. */
  String fixedText() {
    return textOf(values);
  }

  /** Returns the {@code cluster.toml} of all nodes. */
  String fileOf(HostInventory inventory) {
    List<String> seeds = inventory.hosts().stream().map(host -> host.endpoint(nodePort())).toList();
    return "# Written by `cusinart up --hosts`. To change it, run that command with --config FILE.\n"
        + "cluster.size = %s\nnode.seeds = %s\n".formatted(inventory.size(), render(seeds))
        + fixedText();
  }
}
