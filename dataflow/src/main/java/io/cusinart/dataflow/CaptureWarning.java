package io.cusinart.dataflow;

import java.lang.System.Logger.Level;
import java.util.List;

/**
 * Warns of functions whose captured objects are large, and copied for many partitions. Stateless.
 */
final class CaptureWarning {

  private static final System.Logger LOG = System.getLogger(CaptureWarning.class.getName());

  /** Only this partition measures its copy, so a stage warns once, and only if it has many. */
  private static final int CHECKED_PARTITION = 31;

  private CaptureWarning() {}

  /** Checks the copy of a stage that a partition is about to use. Its program gets the warning. */
  static void check(Stage<?> copy, Partition partition) {
    if (partition.index() != CHECKED_PARTITION) {
      return;
    }
    Object functions =
        partition.source() instanceof Union.Branch branch
            ? List.of(copy, branch.reader(), branch.steps())
            : copy;
    long mebibytes = new SizeEstimator().sizeOf(functions) >> 20;
    if (mebibytes > 0) {
      LOG.log(
          Level.WARNING,
          "The functions of a dataset are copied for each partition (about %s MiB in [%s]), which slows short partitions; pass read-only data with ExecutionEngine.share"
              .formatted(mebibytes, copy.computationName()));
    }
  }
}
