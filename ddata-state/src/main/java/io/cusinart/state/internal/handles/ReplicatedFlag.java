package io.cusinart.state.internal.handles;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.Flag;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.EncodedValue;
import java.util.concurrent.CompletionStage;

/** A flag that is enabled while its entry exists. Thread-safe. */
final class ReplicatedFlag extends Handle<Boolean> implements Flag {

  ReplicatedFlag(HandleContext context) {
    super(context);
  }

  @Override
  public ReplicatedFlag at(Consistency consistency) {
    return new ReplicatedFlag(context.withLevel(consistency));
  }

  @Override
  public Blocking blocking() {
    return context
        .forBlockingCalls()
        .map(other -> new ReplicatedFlag(other).blocking())
        .orElseGet(Flag.super::blocking);
  }

  @Override
  Boolean value(Bucket bucket) {
    return context.liveEntry(bucket, context.key()).isPresent();
  }

  @Override
  void write(DeltaBuilder builder, Boolean before, Boolean after) {
    if (after && !before) {
      builder.put(context.key(), EncodedValue.EMPTY);
    } else if (before && !after) {
      builder.remove(context.key());
    }
  }

  @Override
  public CompletionStage<Void> enable() {
    return context.watch(() -> context.set(EncodedValue.EMPTY));
  }

  @Override
  public CompletionStage<Void> disable() {
    return context.watch(() -> context.clear());
  }
}
