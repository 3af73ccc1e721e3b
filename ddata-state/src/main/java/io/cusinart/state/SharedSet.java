package io.cusinart.state;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORSet;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.EncodedValue;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** A set with an entry for each element, which has an empty value. Thread-safe. */
final class SharedSet<E> extends Handle<Set<E>> implements ORSet<E> {

  SharedSet(HandleContext context) {
    super(context);
  }

  @Override
  public SharedSet<E> at(Consistency consistency) {
    return new SharedSet<>(context.withLevel(consistency));
  }

  @Override
  Set<E> value(Bucket bucket) {
    var elements = new LinkedHashSet<E>();
    context.forEach(
        bucket, (entryKey, _) -> elements.add(context.values().decode(entryKey.field())));
    return Collections.unmodifiableSet(elements);
  }

  private ElementKey elementKey(E element) {
    return ElementKey.of(context, element);
  }

  @Override
  void write(DeltaBuilder builder, Set<E> before, Set<E> after) {
    before.stream()
        .filter(each -> !after.contains(each))
        .forEach(each -> elementKey(each).remove(builder));
    after.stream()
        .filter(each -> !before.contains(each))
        .forEach(each -> elementKey(each).put(builder, EncodedValue.EMPTY));
  }

  @Override
  public CompletionStage<Void> add(E element) {
    return change(() -> {
      ElementKey key = elementKey(element);
      return builder -> key.put(builder, EncodedValue.EMPTY);
    });
  }

  @Override
  public CompletionStage<Void> remove(E element) {
    return change(() -> elementKey(element)::remove);
  }

  @Override
  public CompletionStage<Boolean> contains(E element) {
    return context.read(bucket -> !elementKey(element).writesIn(bucket).isEmpty());
  }
}
