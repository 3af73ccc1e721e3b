package io.cusinart.state;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORSet;
import io.cusinart.state.crdt.EncodedValue;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** A set with an entry for each element, which has an empty value. Thread-safe. */
final class SharedSet<E> extends CollectionHandle<E, Set<E>> implements ORSet<E> {

  SharedSet(HandleContext context) {
    super(context);
  }

  @Override
  public SharedSet<E> at(Consistency consistency) {
    return new SharedSet<>(context.withLevel(consistency));
  }

  @Override
  public Blocking<E> blocking() {
    return context
        .forBlockingCalls()
        .map(other -> new SharedSet<E>(other).blocking())
        .orElseGet(ORSet.super::blocking);
  }

  @Override
  Set<E> valueOf(Map<E, Stored> entries) {
    return Collections.unmodifiableSet(new LinkedHashSet<>(entries.keySet()));
  }

  @Override
  Set<E> elementsOf(Set<E> value) {
    return value;
  }

  @Override
  void forEachPut(Set<E> before, Set<E> after, BiConsumer<E, EncodedValue> each) {
    after.stream()
        .filter(element -> !before.contains(element))
        .forEach(element -> each.accept(element, EncodedValue.EMPTY));
  }

  @Override
  public CompletionStage<Void> add(E element) {
    return withKey(element, key -> context.put(key, EncodedValue.EMPTY));
  }

  @Override
  public CompletionStage<Boolean> contains(E element) {
    return withKey(element, key -> context.lookup(key, Optional::isPresent));
  }
}
