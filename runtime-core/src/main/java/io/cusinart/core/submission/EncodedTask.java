package io.cusinart.core.submission;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.core.internal.handles.Captures;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.scheduling.CostModel;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A task in its encoded form, which is the same for every node and attempt. Immutable.
 *
 * @param name name of the computation or its class, for which run times are learned
 * @param computation the encoded computation
 * @param input the encoded input; of a batch, the inputs of all elements as written by {@code
 *     ValuesWriter}
 * @param cost the declared cost of this input, or of one element
 * @param options as given by the caller
 * @param elements number of elements of a batch; 0 for a single task
 * @param origin the program and the parent of the task, if workers need to know them
 */
public record EncodedTask(
    String name,
    Payload computation,
    Payload input,
    ComputationCost cost,
    Options options,
    int elements,
    @Nullable Origin origin) {

  /** Creates a task without an origin. */
  public EncodedTask(
      String name,
      Payload computation,
      Payload input,
      ComputationCost cost,
      Options options,
      int elements) {
    this(name, computation, input, cost, options, elements, null);
  }

  /**
   * Returns a copy with this origin. An isolated task declares its memory in its headers, because
   * it takes nothing from the heap of a worker. It never uses the blocking pool, most of whose
   * tasks would spend their timeouts waiting for a child JVM.
   */
  public EncodedTask withOrigin(@Nullable Origin newOrigin) {
    long bytes = cost.memoryBytes();
    if ((bytes > 0 || cost.blocking())
        && newOrigin != null
        && IsolationHeaders.isIn(newOrigin.headers())) {
      Origin sized = newOrigin.withHeaders(IsolationHeaders.addTo(newOrigin.headers(), bytes));
      var inChild = new ComputationCost(cost.cpuTime(), 0, cost.inputBytes(), false);
      return new EncodedTask(name, computation, input, inChild, options, elements, sized);
    }
    return new EncodedTask(name, computation, input, cost, options, elements, newOrigin);
  }

  /** Creates a single task. */
  public static EncodedTask single(
      String name, Payload computation, Payload input, ComputationCost cost, Options options) {
    return new EncodedTask(name, computation, input, cost, options, 0);
  }

  /** Returns whether this is a batch, whose elements have outcomes of their own. */
  public boolean isBatch() {
    return elements > 0;
  }

  /**
   * Returns whether the elements of this batch share only their first attempt. Those of a blocking
   * one may wait for each other, and a later attempt could not return any.
   */
  public boolean hasIndependentElements() {
    return isBatch() && (options.retryFailures() || cost.blocking());
  }

  boolean isShipped() {
    return origin != null && origin.build() != 0;
  }

  /** Returns the number of outcomes. */
  int outcomes() {
    return Math.max(1, elements);
  }

  /** Returns the number of bytes that are sent to a node. */
  public int encodedBytes() {
    return computation.size() + input.size();
  }

  /**
   * Returns whether the run time was declared or measured, and not only estimated from other sizes.
   */
  boolean isPredictable(CostModel costs) {
    return !cost.cpuTime().isZero() || costs.isMeasured(name, inputBytes(), cost);
  }

  /**
   * Returns the input size for which run times are learned: the declared one, or the mean of the
   * encoded inputs.
   */
  long inputBytes() {
    return cost.inputBytes() > 0 ? cost.inputBytes() : input.size() / outcomes();
  }

  /** Returns the predicted run time of all elements on an average node. */
  long predictNanos(CostModel costs) {
    return (long) ((double) costs.predictBaseNanos(name, inputBytes(), cost) * outcomes());
  }

  /** Returns a batch of the elements with these ascending indexes; a single task returns itself. */
  public EncodedTask select(int[] indexes) {
    return isBatch()
        ? new EncodedTask(
            name,
            computation,
            BatchDecoder.select(input, indexes),
            cost,
            options,
            indexes.length,
            indexes.length == 0 ? origin : originFrom(indexes[0]))
        : this;
  }

  /** Returns the place of this task, or of its first element, in its job. */
  Optional<JobInput> firstInput() {
    return origin == null ? Optional.empty() : JobInput.in(origin.headers());
  }

  /** Returns the origin of a batch that begins with this element. */
  private @Nullable Origin originFrom(int element) {
    Origin whole = Objects.requireNonNullElse(origin, Origin.NONE);
    return firstInput()
        .map(first -> whole.withHeaders(first.plus(element).addTo(whole.headers())))
        .orElse(origin);
  }

  /** Returns whether the task depends on shared results. */
  public boolean isDependent() {
    return !computation.captures().results().isEmpty() || !input.captures().results().isEmpty();
  }

  /** Returns the handles in the computation and the input. */
  public Captures captures() {
    return computation.captures().and(input.captures());
  }

  /** Returns a copy that does not keep the handles in the task from being garbage-collected. */
  public EncodedTask withoutCaptures() {
    return new EncodedTask(
        name,
        computation.withCaptures(Captures.NONE),
        input.withCaptures(Captures.NONE),
        cost,
        options,
        elements,
        origin);
  }
}
