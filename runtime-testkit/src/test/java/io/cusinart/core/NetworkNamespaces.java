package io.cusinart.core;

import io.cusinart.process.JavaCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Separate networks for child JVMs on one machine: a network namespace of Linux for each, connected
 * by a virtual Ethernet cable to a bridge, to which this JVM is connected as well. Faults are rules
 * in the firewall of a namespace. Not thread-safe; requires root.
 *
 * <p>All names contain this JVM's process id, so that concurrent runs do not conflict. Leftovers of
 * a killed run are deleted by the next one.
 */
final class NetworkNamespaces implements AutoCloseable {

  private static final String PREFIX = "cusinart-";
  private static final long COMMAND_SECONDS = 10;

  /** Firewall rules that silently drop all incoming and outgoing packets. */
  private static final String SILENCE =
      """
      table inet silence {
        chain in { type filter hook input priority 0; policy accept; iifname != "lo" drop; }
        chain out { type filter hook output priority 0; policy accept; oifname != "lo" drop; }
      }
      """;

  private static final int BRIDGE_HOST = 254;

  private final long pid = ProcessHandle.current().pid();

  /** An address range reserved for benchmarks between machines, which is not in use elsewhere. */
  private final String network = "198.18.%d.".formatted(pid % 256);

  private final String bridge = "cb" + pid;
  private final Map<String, Integer> hosts = new TreeMap<>();
  private final Map<String, Path> launchers = new TreeMap<>();
  private final Thread atExit = new Thread(this::delete, "delete network namespaces");

  private NetworkNamespaces() {}

  /** Tests if the machine and the user can create namespaces. */
  static boolean possible() {
    return succeeds("sh", "-c", "test $(id -u) -eq 0")
        && succeeds("ip", "-V")
        && succeeds("nft", "--version");
  }

  /** Creates a namespace for each name and connects them. Blocks. */
  static NetworkNamespaces create(List<String> names) {
    deleteLeftovers();
    var namespaces = new NetworkNamespaces();
    Runtime.getRuntime().addShutdownHook(namespaces.atExit);
    try {
      namespaces.addBridge();
      names.forEach(namespaces::add);
      return namespaces;
    } catch (RuntimeException failed) {
      namespaces.close();
      throw failed;
    }
  }

  private void addBridge() {
    run("ip", "link", "add", bridge, "type", "bridge");
    run("ip", "address", "add", host() + "/24", "dev", bridge);
    run("ip", "link", "set", bridge, "up");
  }

  private void add(String name) {
    hosts.put(name, hosts.size() + 1);
    String namespace = namespace(name);
    run("ip", "netns", "add", namespace);
    run("ip", "link", "add", cable(name), "type", "veth", "peer", "eth0", "netns", namespace);
    run("ip", "link", "set", cable(name), "master", bridge, "up");
    inside(name, "ip", "address", "add", host(name) + "/24", "dev", "eth0");
    inside(name, "ip", "link", "set", "eth0", "up");
    inside(name, "ip", "link", "set", "lo", "up");
  }

  /** Returns this JVM's address in the network. */
  String host() {
    return network + BRIDGE_HOST;
  }

  /** Returns the address of a namespace. */
  String host(String name) {
    return network + hosts.get(name);
  }

  /** Returns the command to run in a namespace. The process id is that of the JVM itself. */
  JavaCommand settle(String name, JavaCommand command) {
    Path launcher = launchers.computeIfAbsent(name, _ -> launcher(namespace(name), command.java()));
    return command.withJava(launcher);
  }

  private static Path launcher(String namespace, Path java) {
    String script = "#!/bin/sh\nexec ip netns exec %s '%s' \"$@\"\n".formatted(namespace, java);
    try {
      Path file =
          Files.createTempFile(
              namespace,
              "-java",
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      return Files.writeString(file, script);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Silently drops all packets from and to a namespace. Blocks. */
  void silence(String name) {
    loadRules(name, SILENCE);
  }

  private void loadRules(String name, String text) {
    try {
      Path rules = Files.writeString(Files.createTempFile("rules", ".nft"), text);
      try {
        inside(name, "nft", "-f", rules.toString());
      } finally {
        Files.delete(rules);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Silently drops packets from the given namespaces to this one, but not in the opposite
   * direction. Replaces earlier losses. Blocks.
   */
  void deafen(String name, List<String> to) {
    String from = to.stream().map(this::host).collect(Collectors.joining(", "));
    loadRules(
        name,
        """
        table inet deafness {}
        delete table inet deafness
        table inet deafness {
          chain in {
            type filter hook input priority 0; policy accept;
            ip saddr { %s } counter drop;
          }
        }
        """
            .formatted(from));
  }

  /** Answers each TCP packet to a namespace with a reset, until {@link #heal}. Blocks. */
  void reset(String name) {
    loadRules(
        name,
        """
        table inet resets {
          chain in {
            type filter hook input priority 0; policy accept;
            iifname != "lo" tcp flags & rst == 0 counter reject with tcp reset;
          }
        }
        """);
  }

  /** Returns how many packets {@link #deafen} or {@link #reset} has dropped. Blocks. */
  int lost(String name) {
    var packets = Pattern.compile("packets (\\d+)").matcher(inside(name, "nft", "list", "ruleset"));
    return packets.find() ? Integer.parseInt(packets.group(1)) : 0;
  }

  /** Ends a {@link #silence} or {@link #deafen}. Blocks. */
  void heal(String name) {
    inside(name, "nft", "flush", "ruleset");
  }

  private String namespace(String name) {
    return PREFIX + pid + "-" + name;
  }

  /** Returns the name of a network device, for which the kernel allows 15 characters. */
  private String cable(String name) {
    return "cv" + pid + name;
  }

  private String inside(String name, String... command) {
    var words = new ArrayList<>(List.of("ip", "netns", "exec", namespace(name)));
    words.addAll(List.of(command));
    return run(words.toArray(String[]::new));
  }

  /** Deletes all namespaces, in which no process may be left. Blocks. */
  @Override
  public void close() {
    delete();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }

  private void delete() {
    hosts
        .keySet()
        .forEach(name -> {
          // The cable is deleted first, because a namespace with a living process would keep it.
          succeeds("ip", "link", "delete", cable(name));
          succeeds("ip", "netns", "delete", namespace(name));
        });
    succeeds("ip", "link", "delete", bridge);
    launchers.values().forEach(file -> file.toFile().delete());
  }

  /** Deletes the namespaces of JVMs that have ended. */
  private static void deleteLeftovers() {
    for (String line : run("ip", "netns", "list").lines().toList()) {
      String[] parts = line.split("[- ]", -1);
      if (line.startsWith(PREFIX) && ProcessHandle.of(Long.parseLong(parts[1])).isEmpty()) {
        succeeds("ip", "netns", "delete", line.split(" ", 2)[0]);
        succeeds("ip", "link", "delete", "cb" + parts[1]);
      }
    }
  }

  private static boolean succeeds(String... command) {
    try {
      run(command);
      return true;
    } catch (IllegalStateException _) {
      return false;
    }
  }

  private static String run(String... command) {
    String what = String.join(" ", command);
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IllegalStateException("[%s] failed: %s".formatted(what, said.strip()));
      }
      return said;
    } catch (IOException e) {
      throw new IllegalStateException("cannot run [%s]".formatted(what), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while [%s] ran".formatted(what), e);
    }
  }
}
