package io.cusinart.core.shared.lineage;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.BlockKey;
import io.cusinart.core.internal.blocks.PartLocation;
import io.cusinart.core.internal.blocks.ResultSummary;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.services.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The state of one shared result in the {@link ResultGraph}. Not thread-safe. */
final class ResultNode {

  enum State {
    /** A task that computes the result is pending. */
    RUNNING,
    /** At least one node is believed to have the result. */
    STORED,
    /** The result was released or lost, and is computed again when it is needed. */
    ABSENT,
    /** The result will never exist. */
    FAILED
  }

  /** A result, or one of its parts, as the input of a task. */
  record Input(ResultNode node, int part) {

    /** Returns the indexes of the stored parts that this input consists of. */
    IntStream indexes() {
      return part == ResultRef.WHOLE
          ? IntStream.range(0, node.summary().sizes().length)
          : IntStream.of(part);
    }
  }

  /** The outcome of the latest run that has completed. */
  record Version(TaskId run, ResultSummary summary) {}

  final TaskId id;
  final String name;
  State state = State.RUNNING;
  InputGate.@Nullable State failure;

  /** True until the handle is closed or garbage-collected. */
  boolean open = true;

  /** True if a run is cancelled as soon as no task needs the result. */
  boolean cancelsIfUnused;

  /** The number of unfinished tasks and readers that need the result. */
  int uses;

  /** The number of inputs of kept recipes that refer to this result. */
  int descendants;

  /** The number of attempts and readers that may have seen the result. */
  long reads;

  final Set<ResultUse> waiters = new LinkedHashSet<>();

  // The lineage. The recipe is null once the result cannot be computed again.
  @Nullable ResultRecipe recipe;
  List<Input> inputs;
  String whyNoRecipe = "";

  // The pending run.
  @Nullable ResultUse runInputs;
  @Nullable Runnable cancel;
  boolean abandoned;

  // The stored result.
  @Nullable Version version;
  final Set<PeerId> holders = new LinkedHashSet<>();

  /** The nodes that were told to keep a copy, which they may not have yet. */
  final Set<PeerId> copies = new HashSet<>();

  @Nullable PeerId cutOffReader;

  ResultNode(TaskId id, ResultRecipe recipe, List<Input> inputs) {
    this.id = id;
    this.name = recipe.name();
    this.recipe = recipe;
    this.inputs = inputs;
  }

  ResultSummary summary() {
    return requireNonNull(version, "the result must have been stored").summary();
  }

  /** Returns whether readers keep their copies, which is useless for the parts of a shuffle. */
  boolean isCopied() {
    return summary().partCount() <= 1;
  }

  /** Returns a part of the latest version. Readers start at different holders. */
  PartLocation locate(int index, PeerId reader) {
    ResultSummary summary = summary();
    var order = new ArrayList<>(holders);
    Collections.rotate(order, Long.hashCode(reader.incarnation()));
    return new PartLocation(
        id,
        new BlockKey(requireNonNull(version).run(), summary.attempt(), index),
        summary.partCount(),
        summary.sizes()[index],
        summary.checksums()[index],
        order.stream().mapToLong(PeerId::incarnation).toArray(),
        isCopied(),
        null);
  }

  /** Returns a failure whose message names this result and ends with {@code problem}. */
  RuntimeFailure lost(String problem) {
    return new RuntimeFailure.ResultLost(
        "the shared result %s of [%s] %s".formatted(id, name, problem));
  }
}
