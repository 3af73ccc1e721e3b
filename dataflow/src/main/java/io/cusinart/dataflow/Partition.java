package io.cusinart.dataflow;

import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import java.util.List;

/** The input of one task of a {@link Stage}. Immutable. */
sealed interface Partition {

  /** Returns the position among the partitions of the stage. */
  int index();

  /** Returns the argument of the stage's reader. */
  Object source();

  /** Returns a partition that is located if its source is. */
  static Partition of(int index, Object source) {
    return source instanceof Target.Located located
        ? new Located(index, located)
        : new Plain(index, source);
  }

  private static String describe(int index, Object source) {
    return source instanceof Pack(List<Partition> packed)
        ? "partitions " + index + " to " + packed.getLast().index()
        : "partition " + index;
  }

  /** A partition without a place, unless its source holds results of other tasks. */
  record Plain(int index, Object source) implements Partition {
    @Override
    public String toString() {
      return describe(index, source);
    }
  }

  /** A partition whose data lies on certain nodes. */
  record Located(int index, Target.Located source) implements Partition, Target.Located {
    @Override
    public List<NodeId> holders() {
      return source.holders();
    }

    @Override
    public long bytes() {
      return source.bytes();
    }

    @Override
    public String toString() {
      return describe(index, source);
    }
  }
}
