package io.cusinart.cli.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.core.support.SharedPorts;
import io.cusinart.process.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file {@code ports}, which keeps the ports of nodes and their services for later starts, so
 * that clients find them again. Each use reads the file, so several instances may share it. Not
 * thread-safe.
 */
final class PortsFile {

  private static final String NODE_PORT = "cusinart.node.port";
  private static final Pattern LINE = Pattern.compile("(node-[0-9]+ \\S+) +([0-9]{5})");

  private final Path directory;
  private final AtomicFile file;
  private final Consumer<String> out;

  /** The ports by node and setting, such as "node-1 cusinart.kvs.port". */
  private final Map<String, Integer> ports = new TreeMap<>();

  /** The entries that this instance has picked, which hold even if they could not be stored. */
  private final Map<String, Integer> picked = new TreeMap<>();

  /**
   * Creates the file of this directory.
   *
   * @param out receives notices for the user
   */
  PortsFile(Path directory, Consumer<String> out) {
    this.directory = directory;
    this.file = new AtomicFile(directory.resolve("ports"));
    this.out = out;
  }

  /** Returns the settings of services for which a port is kept. */
  List<String> serviceSettings() {
    load();
    return ports.keySet().stream()
        .map(entry -> entry.substring(entry.indexOf(' ') + 1))
        .filter(key -> !key.equals(NODE_PORT))
        .toList();
  }

  /** Returns the node port of a node, at which clients and the other nodes connect to it. */
  int nodePortOf(String node) {
    return portOf(
        node,
        NODE_PORT,
        taken ->
            Stream.generate(() -> FreePorts.pick(1).getFirst())
                .filter(each -> !taken.contains(each))
                .findFirst()
                .orElseThrow());
  }

  /**
   * Returns the port that is kept for a node's setting. Picks and stores another if there is none,
   * or another program uses it.
   *
   * @param pick returns a free port other than the given ones
   */
  int portOf(String node, String key, ToIntFunction<Collection<Integer>> pick) {
    load();
    String entry = node + " " + key;
    Integer kept = ports.get(entry);
    if (kept != null && (isFree(kept) || isStillRunning(node))) {
      return kept;
    }
    int port = pick.applyAsInt(ports.values());
    if (kept != null) {
      out.accept(
          "%s gets port %s for %s, because another program uses %s"
              .formatted(node, port, key, kept));
    }
    ports.put(entry, port);
    picked.put(entry, port);
    save();
    return port;
  }

  /**
   * Adds the entries that other instances have stored. A line that cannot be read is ignored, and
   * its node gets a new port.
   */
  private void load() {
    try {
      for (String line : file.read().orElse("").lines().toList()) {
        Matcher entry = LINE.matcher(line.strip());
        if (entry.matches() && Integer.parseInt(entry.group(2)) <= 65_535) {
          ports.put(entry.group(1), Integer.valueOf(entry.group(2)));
        }
      }
    } catch (IOException unreadable) {
      out.accept(
          "%s cannot be read as UTF-8 text (%s); the nodes and services get new ports"
              .formatted(file.path(), unreadable));
    }
    ports.putAll(picked);
  }

  static boolean isFree(int port) {
    if (SharedPorts.isShared(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port))) {
      return false;
    }
    try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Tests if the node's previous process, whose {@code up} was killed, has not exited yet. */
  private boolean isStillRunning(String node) {
    Path path = directory.resolve(node).resolve("node.lock");
    try (var lock = FileChannel.open(path, StandardOpenOption.WRITE)) {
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
