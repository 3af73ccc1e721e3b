package io.cusinart.state;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.LwwRegister;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A register whose latest write wins. Thread-safe. */
final class Register<T> extends Handle<Optional<T>> implements LwwRegister<T> {

  Register(HandleContext context) {
    super(context);
  }

  @Override
  public Register<T> at(Consistency consistency) {
    return new Register<>(context.withLevel(consistency));
  }

  @Override
  public Blocking<T> blocking() {
    return context
        .forBlockingCalls()
        .map(other -> new Register<T>(other).blocking())
        .orElseGet(LwwRegister.super::blocking);
  }

  @Override
  Optional<T> value(Bucket bucket) {
    return context
        .liveEntry(bucket, context.key())
        .map(store -> context.values().decode(LastWriterWins.of(store).value()));
  }

  @Override
  void write(DeltaBuilder builder, Optional<T> before, Optional<T> after) {
    if (!after.equals(before)) {
      after.ifPresentOrElse(
          value -> builder.put(context.key(), context.values().encode(value)),
          () -> builder.remove(context.key()));
    }
  }

  @Override
  public CompletionStage<Void> set(T value) {
    return staged(() -> context.set(context.values().encode(value)));
  }
}
