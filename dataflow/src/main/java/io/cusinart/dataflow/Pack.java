package io.cusinart.dataflow;

import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The source of a mapper that computes several partitions, one after another. Functions still get
 * each of them by itself, with its own index. Immutable.
 */
record Pack(List<Partition> partitions) implements Target.Located {

  /** Returns the input of one task for each pack of a layout. */
  static List<Partition> group(List<Partition> partitions, Layout layout) {
    var tasks = new ArrayList<Partition>();
    int from = 0;
    for (int size : layout.packs()) {
      List<Partition> own = List.copyOf(partitions.subList(from, from + size));
      tasks.add(size == 1 ? own.getFirst() : Partition.of(from, new Pack(own)));
      from += size;
    }
    return tasks;
  }

  /** Returns the partitions of a task's input, which is one of those of {@link #group}. */
  static List<Partition> partitionsOf(Partition input) {
    return input.source() instanceof Pack pack ? pack.partitions : List.of(input);
  }

  @Override
  public List<NodeId> holders() {
    return located()
        .max(Comparator.comparingLong(Target.Located::bytes))
        .map(Target.Located::holders)
        .orElse(List.of());
  }

  @Override
  public long bytes() {
    return located().mapToLong(Target.Located::bytes).sum();
  }

  private Stream<Target.Located> located() {
    return partitions.stream()
        .filter(Target.Located.class::isInstance)
        .map(Target.Located.class::cast);
  }
}
