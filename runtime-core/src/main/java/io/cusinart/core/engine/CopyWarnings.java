package io.cusinart.core.engine;

import io.cusinart.core.internal.handles.CapturedState;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Warns once if two single tasks of a class in a row capture the same {@link CapturedState}. One
 * task may well have a generator of its own. Thread-safe.
 */
final class CopyWarnings {

  /** The generators and atomics that the latest task of one computation class has captured. */
  private static final class Previous {
    private List<CapturedState> captured = List.of();
    private boolean warned;

    synchronized List<CapturedState> findRepeated(List<CapturedState> next) {
      List<CapturedState> repeated =
          warned ? List.of() : next.stream().filter(captured::contains).toList();
      captured = next;
      warned |= !repeated.isEmpty();
      return repeated;
    }
  }

  private final Consumer<String> warnings;

  /** Attached to the classes, so that each build on a worker is warned, and can be unloaded. */
  private final ClassValue<Previous> previous =
      new ClassValue<>() {
        @Override
        protected Previous computeValue(Class<?> type) {
          return new Previous();
        }
      };

  CopyWarnings(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  void check(Class<?> body, String name, List<CapturedState> captured) {
    List<CapturedState> repeated = previous.get(body).findRepeated(captured);
    if (!repeated.isEmpty()) {
      warnings.accept(describe(name, repeated));
    }
  }

  /** Returns the line that tells why a computation should not capture these objects. */
  static String describe(String name, List<CapturedState> captured) {
    return "[%s] captures %s, but tasks work on copies, so %s"
        .formatted(
            name,
            captured.stream().map(each -> "a " + each.type()).collect(Collectors.joining(" and ")),
            captured.stream()
                .map(each -> each.kind().advice())
                .collect(Collectors.joining("; also, ")));
  }
}
