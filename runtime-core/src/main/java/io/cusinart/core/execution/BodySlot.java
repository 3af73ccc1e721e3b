package io.cusinart.core.execution;

/** The right to run, which a body holds except while it waits for tasks. */
interface BodySlot {
  /** Releases the slot, so that other bodies may run. */
  void release();

  /** Takes the slot back, so that the body can continue. */
  void reclaim();

  /** Returns how long the body has waited for tasks so far. */
  long waitedNanos();
}
