package io.cusinart.core.shared.lineage;

import io.cusinart.core.internal.handles.InputGate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The results that one task, job or reader needs, which are kept until the use is closed. Not
 * thread-safe.
 */
final class ResultUse {

  /** Empty once the use is closed. */
  List<ResultNode.Input> inputs;

  /** The results that were being computed at the last check, and still are. */
  final SequencedSet<ResultNode> awaited = new LinkedHashSet<>();

  /** The actions for the end of the wait. */
  final Set<Runnable> wakes = new LinkedHashSet<>();

  /** The first failure of an input. */
  InputGate.@Nullable State failure;

  ResultUse(List<ResultNode.Input> inputs) {
    this.inputs = inputs;
  }
}
