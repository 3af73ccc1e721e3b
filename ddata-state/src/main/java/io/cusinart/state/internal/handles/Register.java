package io.cusinart.state.internal.handles;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.LwwRegister;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.internal.LastWriterWins;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A register whose latest write wins. Thread-safe. */
final class Register<T> extends BucketHandle<Optional<T>> implements LwwRegister<T> {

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
    return latest(bucket).map(stored -> context.values().decode(stored));
  }

  private Optional<EncodedValue> latest(Bucket bucket) {
    return context.liveEntry(bucket, context.key()).map(store -> LastWriterWins.of(store).value());
  }

  @Override
  public CompletionStage<Optional<T>> update(UnaryOperator<Optional<T>> change) {
    return context.watch(() ->
        context.update(builder -> {
          Optional<DecodedValue<T>> before =
              latest(builder.before())
                  .map(stored -> new DecodedValue<>(context.values(), stored, name()));
          List<DecodedValue<T>> read = before.stream().toList();
          var update = new ValueUpdate(context.values(), name(), read);
          Optional<T> after = change.apply(before.map(DecodedValue::value));
          if (after.isEmpty()) {
            before.ifPresent(_ -> builder.remove(context.key()));
          } else if (before.isEmpty() || before.get().isReplacedBy(after.get())) {
            builder.put(context.key(), update.replaceAll(read, after.get()));
          }
          return after;
        }));
  }

  @Override
  public CompletionStage<Void> set(T value) {
    return context.watch(() -> Handle.staged(() -> context.set(context.values().encode(value))));
  }
}
