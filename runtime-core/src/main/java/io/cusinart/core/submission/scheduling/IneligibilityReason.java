package io.cusinart.core.submission.scheduling;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Target;
import java.util.Locale;
import java.util.Optional;

/**
 * The reasons why a node may not run a task. The decision returns a constant and allocates no
 * memory. The text is created from the constant on request, so an explanation always matches the
 * decision.
 */
enum IneligibilityReason {
  /** The node may run the task. */
  NONE,
  NOT_UP,
  NOT_A_WORKER,
  NOT_THE_TARGET,
  /** The task declares more memory than the node's whole heap. */
  TOO_LITTLE_MEMORY,
  /**
   * The node has reported too little free heap. It is still used if no other can take the task,
   * because its heap may hold garbage or the data of running tasks, which only the node can tell.
   */
  HEAP_IN_USE,
  /** The node lacks a class of the task or has a different build of it. */
  OTHER_CLASSES,
  /**
   * The node was already tried. This reason is ignored if there are no other nodes, and must be the
   * last constant.
   */
  TRIED;

  static IneligibilityReason of(NodeView node, TaskRequest request) {
    NodeInfo info = node.info();
    if (info.state() != NodeState.UP) {
      return NOT_UP;
    }
    if (!info.worker()) {
      return NOT_A_WORKER;
    }
    if (!matches(info, request.target(), request.owner())) {
      return NOT_THE_TARGET;
    }
    long bytes = request.cost().memoryBytes();
    if (bytes > node.heapMaxBytes()) {
      return TOO_LITTLE_MEMORY;
    }
    IneligibilityReason excluded = excluded(info.incarnation(), request.excluded());
    return excluded == NONE && !node.reportsFreeHeap(bytes) ? HEAP_IN_USE : excluded;
  }

  private static IneligibilityReason excluded(long incarnation, Exclusions excluded) {
    if (excluded.isEmpty()) {
      return NONE;
    }
    if (excluded.incompatible().contains(incarnation)) {
      return OTHER_CLASSES;
    }
    return excluded.tried().contains(incarnation) ? TRIED : NONE;
  }

  /** Returns one line for operators, to follow the name of the node. */
  String describe(NodeView node, TaskRequest request) {
    return switch (this) {
      case NONE -> "may run it";
      case NOT_UP -> "is " + node.info().state() + ", not UP";
      case NOT_A_WORKER -> "is a client, not a worker";
      case NOT_THE_TARGET -> describe(request);
      case TOO_LITTLE_MEMORY, HEAP_IN_USE ->
          String.format(
              Locale.ROOT,
              "has %d bytes of heap free but the task declares %d",
              node.load().map(load -> load.heapFreeBytes()).orElse(0L),
              request.cost().memoryBytes());
      case OTHER_CLASSES ->
          "does not have the classes of [%s], or has a different build"
              .formatted(request.computation());
      case TRIED -> "was already tried in incarnation " + node.info().incarnation();
    };
  }

  /** Returns whether the target selects this node. */
  static boolean matches(NodeInfo node, Target target, Optional<NodeId> owner) {
    return switch (target) {
      case Target.Anywhere _ -> true;
      case Target.Node(var id) -> id.equals(node.id());
      case Target.Label(var label) -> node.labels().contains(label);
      case Target.OwnerOf _ -> owner.isPresent() && owner.get().equals(node.id());
    };
  }

  private static String describe(TaskRequest request) {
    return switch (request.target()) {
      case Target.Anywhere _ -> "may run it";
      case Target.Node(var id) -> "is not the target node [" + id + "]";
      case Target.Label(var label) -> "does not carry the label [" + label + "]";
      case Target.OwnerOf target ->
          request
              .owner()
              .map(owner ->
                  "does not own the key [%s], but [%s] does"
                      .formatted(target.keyInService(), owner))
              .orElse(
                  "does not own the key [" + target.keyInService() + "], whose owner is unknown");
    };
  }
}
