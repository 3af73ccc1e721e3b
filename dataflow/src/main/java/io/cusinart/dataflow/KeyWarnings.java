package io.cusinart.dataflow;

import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.DoubtfulKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Warns the program if the keys of a mapper contain a {@link DoubtfulKey}. Not thread-safe. */
final class KeyWarnings {

  /** The keys of one function are alike, so only so many are searched. */
  private static final int MAX_KEYS = 64;

  private final TaskContext task;
  private int searched;
  private boolean warned;

  KeyWarnings(TaskContext task) {
    this.task = task;
  }

  void check(@Nullable Object key) {
    if (searched < MAX_KEYS) {
      searched++;
      search(key);
    }
  }

  private void search(@Nullable Object value) {
    switch (value) {
      case Record marked when marked.getClass().isAnnotationPresent(DoubtfulKey.class) ->
          warnOnce(marked.getClass().getAnnotation(DoubtfulKey.class));
      case Record components -> KeyHash.forEachComponent(components, (_, each) -> search(each));
      case List<?> elements -> elements.forEach(this::search);
      case Map.Entry<?, ?> pair -> {
        search(pair.getKey());
        search(pair.getValue());
      }
      case null, default -> {}
    }
  }

  private void warnOnce(DoubtfulKey mark) {
    if (warned) {
      return;
    }
    warned = true;
    try {
      mark.warning().getConstructor().newInstance().accept(task);
    } catch (ReflectiveOperationException failed) {
      throw new IllegalStateException("cannot create " + mark.warning(), failed);
    }
  }
}
