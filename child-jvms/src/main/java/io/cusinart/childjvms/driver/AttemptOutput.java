package io.cusinart.childjvms.driver;

import io.cusinart.childjvms.driver.DriverProtocol.Page;

/**
 * The offsets in the output of one attempt of a program. Those of a later attempt are higher than
 * all of an earlier one, so a command that follows the output needs to know nothing of attempts.
 * Immutable.
 */
record AttemptOutput(ProgramStatus status) {

  /** Leaves 16 TiB for each attempt. */
  private static final int OFFSET_BITS = 44;

  private long base() {
    return (long) (status.attemptNumber() - 1) << OFFSET_BITS;
  }

  /** Returns the offset within this attempt's output. */
  long toLocal(long offset) {
    return Math.max(0, offset - base());
  }

  /** Returns the reply to a request for an offset, with a notice if the attempt is a new one. */
  Page toGlobal(Page local, long offset, boolean end) {
    String gap =
        offset < base()
            ? "main has started again on worker %s, as attempt %s%s"
                .formatted(
                    status.worker(),
                    status.attemptNumber(),
                    local.gap().isEmpty() ? "" : "; " + local.gap())
            : local.gap();
    return new Page(local.chunks(), base() + local.next(), gap, end);
  }
}
