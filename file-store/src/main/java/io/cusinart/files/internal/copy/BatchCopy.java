package io.cusinart.files.internal.copy;

import java.util.List;

/** A way to copy several tiny files together, which leaves all problems to single transfers. */
@FunctionalInterface
interface BatchCopy<T extends Transfer> {

  /** Returns the transfers that are complete, each with its listed size. Blocks. */
  List<T> copy(List<T> transfers);
}
