package io.cusinart.childjvms.isolation;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The child JVMs of one worker, for {@code cusinart status}. Immutable. */
public record ChildReport(String node, List<Child> children) {
  /** The name of the command that lists the reports of all workers, and of its protocol. */
  public static final String SERVICE = "cusinart-children";

  /**
   * A child with the ids of its running tasks.
   *
   * @param heapBytes the limit of its heap
   * @param usedHeapBytes 0 if the child has not replied
   */
  public record Child(long pid, long heapBytes, long usedHeapBytes, List<String> tasks) {
    private String describeHeap() {
      return (usedHeapBytes > 0 ? (usedHeapBytes >> 20) + " of " : "at most ")
          + (heapBytes >> 20)
          + " MiB";
    }
  }

  /** Returns a line for people; empty if the worker has no children. */
  public Optional<String> describe() {
    String each =
        children.stream()
            .map(child ->
                "%s (%s, %s)"
                    .formatted(
                        child.pid(),
                        child.describeHeap(),
                        child.tasks().isEmpty() ? "idle" : child.tasks().getFirst()))
            .collect(Collectors.joining(", "));
    return Optional.of("child JVMs on %s: %s".formatted(node, each))
        .filter(_ -> !children.isEmpty());
  }
}
