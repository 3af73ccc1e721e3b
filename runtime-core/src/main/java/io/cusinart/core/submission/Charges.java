package io.cusinart.core.submission;

import io.cusinart.core.protocol.AttemptKey;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The charges of a task's attempts on trusted nodes. Guarded by the lock of the task. */
final class Charges {

  private static final Charge[] NONE = {};

  /** A list would be one more object for each task. */
  private Charge[] charges = NONE;

  void add(Charge charge, OutstandingWork work) {
    var more = new Charge[charges.length + 1];
    System.arraycopy(charges, 0, more, 0, charges.length);
    more[charges.length] = charge;
    charges = more;
    work.add(charge.incarnation(), charge.nanos());
  }

  /** Returns the charge of the attempt on a trusted node, or null unless there is exactly one. */
  @Nullable Charge only() {
    return charges.length == 1 ? charges[0] : null;
  }

  /** Returns the charge of an attempt, or null if it has ended or its node was suspected. */
  @Nullable Charge of(AttemptKey key) {
    for (Charge charge : charges) {
      if (charge.attempt() == key.number() && charge.incarnation() == key.incarnation()) {
        return charge;
      }
    }
    return null;
  }

  void releaseAttempt(int attempt, OutstandingWork work) {
    releaseIf(charge -> charge.attempt() == attempt, work);
  }

  /** Removes the charges on a node that is suspected or gone. */
  void releaseNode(long incarnation, OutstandingWork work) {
    releaseIf(charge -> charge.incarnation() == incarnation, work);
  }

  void releaseAll(OutstandingWork work) {
    releaseIf(_ -> true, work);
  }

  private void releaseIf(Predicate<Charge> which, OutstandingWork work) {
    int kept = 0;
    for (Charge charge : charges) {
      if (which.test(charge)) {
        charge.reservation().release();
        work.remove(charge.incarnation(), charge.nanos());
      } else {
        charges[kept++] = charge;
      }
    }
    charges = kept == 0 ? NONE : Arrays.copyOf(charges, kept);
  }
}
