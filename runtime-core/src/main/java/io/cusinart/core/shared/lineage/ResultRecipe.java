package io.cusinart.core.shared.lineage;

import io.cusinart.api.TaskId;
import io.cusinart.core.services.PeerId;
import org.jspecify.annotations.Nullable;

/** The task that computes a shared result, as the {@link ResultGraph} keeps it. */
interface ResultRecipe {

  /** Returns the name of the computation. */
  String name();

  /** Returns the size of the encoded task. */
  long bytes();

  /** Returns whether the delivery allows a second run. */
  boolean isRepeatable();

  /**
   * Submits the task again.
   *
   * @param near a node that could not reach the previous result, if any
   */
  void recompute(TaskId result, ResultUse inputs, @Nullable PeerId near);

  /** Releases what the task refers to. Called once, when it will not run again. */
  void discard();
}
