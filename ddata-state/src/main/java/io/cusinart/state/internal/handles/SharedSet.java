package io.cusinart.state.internal.handles;

import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORSet;
import io.cusinart.state.crdt.EncodedValue;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A set with an entry for each element, which has an empty value. Thread-safe. */
public final class SharedSet<E> extends CollectionHandle<E, Set<E>> implements ORSet<E> {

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
  public CompletionStage<Set<E>> update(UnaryOperator<Set<E>> change) {
    return context.watch(() ->
        context.updateParts(parts -> {
          var update = new CollectionUpdate<E>(context, parts);
          return update.changesTo(change.apply(update.asSet()));
        }));
  }

  @Override
  public CompletionStage<Void> add(E element) {
    return context.watch(() -> withNewKey(element, key -> context.put(key, EncodedValue.EMPTY)));
  }

  @Override
  public CompletionStage<Boolean> contains(E element) {
    return withKey(element, key -> context.lookup(key, Optional::isPresent));
  }
}
