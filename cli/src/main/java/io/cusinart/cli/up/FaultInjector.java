package io.cusinart.cli.up;

import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import io.cusinart.process.JavaProcess;
import java.time.Duration;
import java.util.Optional;

/** The faults that drills ask {@code up} for. Thread-safe. */
public final class FaultInjector {

  /** Time after which a partition ends by itself, in case its drill was killed. */
  private static final Duration MAX_PARTITION = Duration.ofSeconds(60);

  private final LocalClusterSupervisor supervisor;
  private final Optional<RelayedNodes> relays;

  /** Number of partitions so far. Used only on the supervisor's loop. */
  private int partitions;

  /** Creates an injector; without relays it refuses partitions. */
  public FaultInjector(LocalClusterSupervisor supervisor, Optional<RelayedNodes> relays) {
    this.supervisor = supervisor;
    this.relays = relays;
  }

  /** Applies a fault and returns its name. */
  String injectFault(String fault, String node) {
    return supervisor
        .loop()
        .call(() -> {
          switch (fault) {
            case "kill" -> processOf(node).kill();
            case "pause" -> processOf(node).pause();
            case "partition" -> isolate(supervisor.nodeNamed(node).spec());
            case "reconnect" -> requireRelays().reconnectAll();
            default ->
                throw new IllegalArgumentException(
                    "the faults are kill, pause, partition and reconnect");
          }
          return fault;
        });
  }

  private JavaProcess processOf(String node) {
    return supervisor
        .nodeNamed(node)
        .process()
        .orElseThrow(
            () -> new IllegalArgumentException(node + " has no process; wait until it is up"));
  }

  private void isolate(NodeSpec node) {
    requireRelays().isolate(node);
    int number = ++partitions;
    supervisor
        .loop()
        .runAfter(
            MAX_PARTITION,
            () -> {
              if (number == partitions) {
                requireRelays().reconnectAll();
              }
            });
  }

  /** Returns the ports for a client in this process, one a line. */
  String relayClient(long pid) {
    return supervisor.loop().call(() -> requireRelays().relayClient(pid));
  }

  private RelayedNodes requireRelays() {
    return relays.orElseThrow(() ->
        new IllegalArgumentException(
            "a partition needs nodes that connect through relays; start `up` with --relays"));
  }
}
