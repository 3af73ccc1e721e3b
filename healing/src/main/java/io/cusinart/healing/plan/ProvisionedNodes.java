package io.cusinart.healing.plan;

import java.util.List;
import java.util.Optional;

/**
 * The nodes of a provisioner at one moment. Immutable.
 *
 * @param version an opaque text that differs after every change
 * @param nodes the nodes; the last one is removed first
 * @param otherWorkers number of workers in {@code cusinart.cluster.size} that are not this
 *     provisioner's
 * @param requested number of nodes that an operator has asked for and that is not reached yet; 0 if
 *     there is none
 * @param restartsByExit whether the platform takes no {@code RestartNode}, but restarts a node that
 *     ends by itself
 */
public record ProvisionedNodes(
    String version,
    List<ProvisionedNode> nodes,
    int otherWorkers,
    int requested,
    boolean restartsByExit) {

  /** Copies the list. */
  public ProvisionedNodes {
    nodes = List.copyOf(nodes);
  }

  /** Returns the nodes of a provisioner that runs all workers and can restart them. */
  public static ProvisionedNodes of(String version, List<ProvisionedNode> nodes) {
    return new ProvisionedNodes(version, nodes, 0, 0, false);
  }

  /** Returns the number of nodes in any phase. */
  public int count() {
    return nodes.size();
  }

  /** Returns the node of this name. */
  public Optional<ProvisionedNode> find(String name) {
    return nodes.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** Returns the nodes that have a process or will get one. */
  List<ProvisionedNode> expected() {
    return nodes.stream().filter(each -> !each.isOut()).toList();
  }

  int clusterSize() {
    return count() + otherWorkers;
  }
}
