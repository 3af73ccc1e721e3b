package io.cusinart.cli.up;

import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.network.ProcessNetwork;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Commands for nodes that reach each other through relays in this process, so that the network can
 * be partitioned without privileges. A node's known port is that of its relay. Used only on the
 * supervisor's loop, and closed after it.
 */
public final class RelayedNodes implements NodeCommandFactory, AutoCloseable {

  private static final String CLIENT = "client";

  /** The ports at which a process listens, each with that of its relay. */
  private record Ports(int node, int nodeRelay, int actors, int actorsRelay) {}

  private final NodeCommandFactory direct;
  private final ProcessNetwork network;
  private final Map<String, Ports> ports = new HashMap<>();
  private final Set<String> refusing = new HashSet<>();

  /** Creates commands that add relays to the given ones, for nodes with these settings. */
  public RelayedNodes(NodeCommandFactory direct, NodeSettings ofNodes) {
    AllowedAccounts accounts = AllowedAccounts.of(ofNodes);
    this.network =
        new ProcessNetwork(ofNodes.kernel().tls().enabled() ? _ -> true : accounts::admits);
    this.direct = direct;
  }

  /** Includes the port, because a name that is added again gets another. */
  private static String keyOf(NodeSpec spec) {
    return spec.name() + ":" + spec.port();
  }

  @Override
  public JavaCommand command(NodeSpec spec) {
    Ports own = ports.computeIfAbsent(keyOf(spec), key -> openRelays(key, spec.port()));
    if (refusing.remove(keyOf(spec))) {
      network.accept(keyOf(spec));
    }
    return direct
        .command(new NodeSpec(spec.name(), own.node(), spec.seeds(), spec.directory()))
        .plusJvmArgs(
            "-Dcusinart.transport.advertised-port=" + own.nodeRelay(),
            "-Dcusinart.transport.actor-port=" + own.actors(),
            "-Dcusinart.transport.advertised-actor-port=" + own.actorsRelay());
  }

  private Ports openRelays(String key, int knownPort) {
    List<Integer> free = FreePorts.pick(4).stream().filter(port -> port != knownPort).toList();
    var own = new Ports(free.get(0), knownPort, free.get(1), free.get(2));
    network.doorTo(key, own.node(), own.nodeRelay());
    network.doorTo(key, own.actors(), own.actorsRelay());
    return own;
  }

  @Override
  public void onStart(NodeSpec spec, long pid) {
    network.settle(keyOf(spec), pid);
  }

  /** Makes the relays of a dead process refuse connections, as its machine would. */
  @Override
  public void onExit(NodeSpec spec) {
    network.refuse(keyOf(spec));
    refusing.add(keyOf(spec));
  }

  String relayClient(long pid) {
    Ports own = ports.computeIfAbsent(CLIENT, key -> openRelays(key, FreePorts.pick(1).getFirst()));
    network.settle(CLIENT, pid);
    return own.node() + "\n" + own.nodeRelay() + "\n" + own.actors() + "\n" + own.actorsRelay();
  }

  void isolate(NodeSpec node) {
    String key = keyOf(node);
    ports.keySet().stream()
        .filter(other -> !other.equals(key))
        .forEach(other -> network.cut(key, other));
  }

  void reconnectAll() {
    network.heal();
  }

  @Override
  public void close() {
    network.close();
  }
}
