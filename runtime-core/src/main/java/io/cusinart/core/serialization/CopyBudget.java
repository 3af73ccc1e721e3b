package io.cusinart.core.serialization;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The part of the heap that running tasks may fill with copies of their computations. Thread-safe.
 *
 * <p>Each job may always have one copy, so tasks never wait for the copies of their parents.
 */
final class CopyBudget {

  /** A quarter of the heap, for all nodes and builds in this JVM. */
  static final CopyBudget OF_THIS_JVM = new CopyBudget(Runtime.getRuntime().maxMemory() / 4);

  /** Each job may use this part of the budget regardless of the other jobs. */
  private static final int RESERVED_DIVISOR = 16;

  /** Nothing notifies a waiting task when another one is abandoned. */
  private static final long RECHECK_MILLIS = 100;

  /** The copies of one job. Guarded by the budget. */
  static final class Account {
    private final List<Claim> claims = new ArrayList<>();
    private long bytes;
  }

  /** The room for one copy. Has no equality by content. */
  static final class Claim {
    private final Account account;
    private final long bytes;
    private final BooleanSupplier abandoned;

    /** Creates a claim for a task that, once it is abandoned, may never release it. */
    Claim(Account account, long bytes, BooleanSupplier abandoned) {
      this.account = account;
      this.bytes = bytes;
      this.abandoned = abandoned;
    }
  }

  private final long maxBytes;
  private long usedBytes;

  CopyBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  long maxBytes() {
    return maxBytes;
  }

  /** Grants a claim and returns true if there is room for it. */
  synchronized boolean tryAcquire(Claim claim) {
    Account account = claim.account;
    boolean fits =
        usedBytes + claim.bytes <= maxBytes
            || account.bytes + claim.bytes <= maxBytes / RESERVED_DIVISOR
            || account.claims.stream().allMatch(each -> each.abandoned.getAsBoolean());
    if (fits) {
      account.claims.add(claim);
      account.bytes += claim.bytes;
      usedBytes += claim.bytes;
    }
    return fits;
  }

  /** Grants a claim. Blocks until there is room, or until the task's deadline interrupts it. */
  synchronized void acquire(Claim claim) throws InterruptedException {
    while (!tryAcquire(claim)) {
      wait(RECHECK_MILLIS);
    }
  }

  /** Ends a claim. Idempotent. */
  synchronized void release(Claim claim) {
    if (claim.account.claims.remove(claim)) {
      claim.account.bytes -= claim.bytes;
      usedBytes -= claim.bytes;
      notifyAll();
    }
  }
}
