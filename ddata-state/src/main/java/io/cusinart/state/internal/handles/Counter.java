package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.GCounter;
import io.cusinart.api.state.PNCounter;
import io.cusinart.api.state.StateKind;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotValue.Count;
import java.util.concurrent.CompletionStage;

/** Both kinds of counters; a grow-only one rejects negative changes. Thread-safe. */
public abstract class Counter extends Handle<Long> {

  Counter(HandleContext context) {
    super(context);
  }

  @Override
  Long value(Bucket bucket) {
    return valueIn(context, bucket);
  }

  static long valueIn(HandleContext context, Bucket bucket) {
    return context.liveEntry(bucket, context.key()).map(Counter::sum).orElse(0L);
  }

  private static long sum(DotStore store) {
    long sum = 0;
    for (DotStore.Write write : store.writes()) {
      sum += write.content() instanceof Count count ? count.value() : 0;
    }
    return sum;
  }

  @Override
  void write(DeltaBuilder builder, Long before, Long after) {
    add(context, builder, Math.subtractExact(after, before));
  }

  static void add(HandleContext context, DeltaBuilder builder, long by) {
    if (by < 0 && context.kind() == StateKind.G_COUNTER) {
      throw new RuntimeFailure.Invalid(
          "[%s] can only grow, but the change is %d; use pnCounter".formatted(context.name(), by));
    }
    builder.increment(context.key(), by);
  }

  public CompletionStage<Long> increment(long by) {
    return context.watch(() -> context.increment(by));
  }

  /** A counter that can only grow. */
  static final class GrowOnly extends Counter implements GCounter {

    GrowOnly(HandleContext context) {
      super(context);
    }

    @Override
    public GCounter at(Consistency consistency) {
      return new GrowOnly(context.withLevel(consistency));
    }

    @Override
    public GCounter.Blocking blocking() {
      return context
          .forBlockingCalls()
          .map(other -> new GrowOnly(other).blocking())
          .orElseGet(GCounter.super::blocking);
    }
  }

  /** A counter that can grow and shrink. */
  static final class PositiveNegative extends Counter implements PNCounter {

    PositiveNegative(HandleContext context) {
      super(context);
    }

    @Override
    public PNCounter at(Consistency consistency) {
      return new PositiveNegative(context.withLevel(consistency));
    }

    @Override
    public PNCounter.Blocking blocking() {
      return context
          .forBlockingCalls()
          .map(other -> new PositiveNegative(other).blocking())
          .orElseGet(PNCounter.super::blocking);
    }
  }
}
