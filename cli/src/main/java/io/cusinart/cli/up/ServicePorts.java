package io.cusinart.cli.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import io.cusinart.core.datadir.AtomicFile;
import io.cusinart.core.internal.plugins.PluginCatalog;
import io.cusinart.testkit.process.JavaCommand;
import io.cusinart.testkit.process.ProcessFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds a port for each service to the commands of nodes. If the settings file has a port, the nodes
 * get consecutive ports from there. Otherwise each gets a free port, which the file {@code ports}
 * keeps for later starts. Used only on the supervisor's loop.
 */
public final class ServicePorts implements NodeCommandFactory {

  // Below the ports of nodes and of outgoing connections, which change at each start.
  private static final int FIRST = 10_000;
  private static final int LAST = 19_999;
  private static final int ATTEMPTS = 1_000;

  private static final Pattern LINE = Pattern.compile("(node-[0-9]+ \\S+) +([0-9]{5})");

  private final NodeCommandFactory direct;
  private final AtomicFile file;
  private final List<String> services;
  private final Config config;
  private final Consumer<String> out;

  /** The ports by node and setting, such as "node-1 cusinart.kvs.port". */
  private final Map<String, Integer> ports = new TreeMap<>();

  private boolean loaded;

  /**
   * Creates commands that add ports to the given ones.
   *
   * @param config the settings of the nodes
   * @param out receives notices for the user
   */
  public ServicePorts(
      NodeCommandFactory direct,
      Path directory,
      List<String> services,
      Config config,
      Consumer<String> out) {
    this.direct = direct;
    this.file = new AtomicFile(directory.resolve("ports"));
    this.services = List.copyOf(services);
    this.config = config;
    this.out = out;
  }

  @Override
  public JavaCommand command(NodeSpec spec) {
    if (!loaded) {
      load();
      loaded = true;
    }
    return direct
        .command(spec)
        .plusJvmArgs(
            services.stream()
                .flatMap(service -> PluginCatalog.portSettings(service, config).stream())
                .map(key -> "-D" + key + "=" + portOf(spec, key))
                .toList());
  }

  /** Reads the file. A line that cannot be read is ignored, and its node gets a new port. */
  private void load() {
    try {
      for (String line : file.read().orElse("").replace("\uFEFF", "").lines().toList()) {
        Matcher entry = LINE.matcher(line.strip());
        if (entry.matches() && Integer.parseInt(entry.group(2)) <= 65_535) {
          ports.put(entry.group(1), Integer.valueOf(entry.group(2)));
        }
      }
    } catch (IOException unreadable) {
      out.accept(
          "%s cannot be read as UTF-8 text (%s); the services get new ports"
              .formatted(file.path(), unreadable));
    }
    ports.keySet().stream()
        .map(entry -> entry.replaceFirst(".* cusinart\\.([^.]*).*", "$1"))
        .map(section -> PluginCatalog.serviceOf(section, services))
        .distinct()
        .filter(service -> !services.contains(service))
        .forEach(service ->
            out.accept(
                "the service %s has run here before, but is not enabled; add --service %s to start it"
                    .formatted(service, service)));
  }

  private int portOf(NodeSpec spec, String key) {
    boolean isDefault = config.getValue(key).origin().description().contains("reference.conf");
    if (!isDefault && config.getInt(key) != 0) {
      return config.getInt(key) + Integer.parseInt(spec.name().substring("node-".length())) - 1;
    }
    String entry = spec.name() + " " + key;
    Integer kept = ports.get(entry);
    if (kept != null && (isFree(kept) || isStillRunning(spec))) {
      return kept;
    }
    int port = pick();
    if (kept != null) {
      out.accept(
          "%s gets port %s for %s, because another program uses %s"
              .formatted(spec.name(), port, key, kept));
    }
    ports.put(entry, port);
    save();
    return port;
  }

  private int pick() {
    return ThreadLocalRandom.current()
        .ints(ATTEMPTS, FIRST, LAST + 1)
        .filter(port -> !ports.containsValue(port) && isFree(port))
        .findFirst()
        .orElseThrow(() ->
            new ProcessFailure(
                "found no free port from %d to %d; stop processes that listen there"
                    .formatted(FIRST, LAST)));
  }

  static boolean isFree(int port) {
    try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Tests if the node's previous process, whose {@code up} was killed, has not exited yet. */
  private static boolean isStillRunning(NodeSpec spec) {
    try (var lock =
        FileChannel.open(spec.directory().resolve("node.lock"), StandardOpenOption.WRITE)) {
      return lock.tryLock() == null;
    } catch (IOException _) {
      return false;
    }
  }

  /** Stores the ports. A failure is only reported, because a full disk must not keep nodes down. */
  private void save() {
    var text = new StringBuilder();
    ports.forEach((entry, port) -> text.append(entry).append(' ').append(port).append('\n'));
    try {
      file.replace(text.toString().getBytes(UTF_8));
    } catch (UncheckedIOException failed) {
      out.accept("the ports may change at the next start: " + failed.getMessage());
    }
  }
}
