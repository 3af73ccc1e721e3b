package io.cusinart.cli.up;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The status of one node as the supervisor knows it and writes it to {@code cluster.json}.
 * Immutable.
 *
 * @param pid null while no process is running
 * @param endpoints {@code HOST:PORT} by purpose: always {@code node}, and {@code http} if the node
 *     serves probes
 * @param consoleSocket path of the console's socket, which exists while the node is up; null if it
 *     has none
 * @param restarts how often the node was restarted
 * @param services {@code HOST:PORT} of each service that accepts clients, by its name
 */
public record NodeStatus(
    String name,
    @Nullable Long pid,
    Map<String, String> endpoints,
    State state,
    @Nullable String consoleSocket,
    int restarts,
    @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, String> services) {

  /** Key of the endpoint for other nodes, tasks and tools. */
  static final String NODE = "node";

  /** Key of the endpoint for probes. */
  static final String HTTP = "http";

  /** Copies the endpoints, one of which must be {@code node}. */
  public NodeStatus {
    endpoints = Map.copyOf(endpoints);
    services = Collections.unmodifiableMap(new TreeMap<>(services));
    if (!endpoints.containsKey(NODE)) {
      throw new IllegalArgumentException(
          "the endpoints of %s must include node but are %s".formatted(name, endpoints));
    }
  }

  /** Creates the status of a node without services. */
  public NodeStatus(
      String name,
      @Nullable Long pid,
      Map<String, String> endpoints,
      State state,
      @Nullable String consoleSocket,
      int restarts) {
    this(name, pid, endpoints, state, consoleSocket, restarts, Map.of());
  }

  /** Returns {@code HOST:PORT} of the node for other nodes and commands. */
  public String nodeEndpoint() {
    return Objects.requireNonNull(endpoints.get(NODE));
  }

  /** The phase of a node's life; in lower case in the file. */
  public enum State {
    /** The process is running, but the node is not a member yet. */
    STARTING,
    /** The node is a member of the cluster. */
    UP,
    /** The cluster removed the node; its process is running and asks to rejoin. */
    REJOINING,
    /** The node died and will be restarted after a delay. */
    RESTARTING,
    /** The node was told to end, for a restart or for good. */
    STOPPING,
    /** The node died too often. It is still restarted, and keeps this state until it is up. */
    FAILED,
    /** The node was drained and will not be restarted. */
    LEFT;

    /** Returns the state as written in the file. */
    @JsonValue
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
