package io.cusinart.core.execution;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.context.ContextHeaders;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs each element of a batch as a single task would run: with its own copy of the computation,
 * and in a context and a thread that no earlier element has changed. Used by the thread of the
 * batch.
 */
final class IndependentElements {

  /** True if all fields of a class are final and hold primitives, strings or enum constants. */
  private static final ClassValue<Boolean> CONSTANT =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return Arrays.stream(type.getDeclaredFields())
                  .filter(field -> !Modifier.isStatic(field.getModifiers()))
                  .allMatch(IndependentElements::isConstant)
              && (type.getSuperclass() == null || get(type.getSuperclass()));
        }
      };

  private final AttemptBody body;
  private final Map<String, String> headers;
  private final ThreadStateSnapshot threadState = ThreadStateSnapshot.of(Thread.currentThread());
  private DistributedComputation<?, ?> computation;
  private boolean needsCopies;
  private boolean used;

  IndependentElements(TaskAttempt attempt, DistributedComputation<?, ?> computation) {
    this.body = attempt.body();
    this.headers = ContextHeaders.ofPropagators(attempt.task().originOrNone().headers());
    this.computation = computation;
    this.needsCopies = !CONSTANT.get(computation.getClass());
  }

  private static boolean isConstant(Field field) {
    Class<?> type = field.getType();
    return Modifier.isFinal(field.getModifiers())
        && (type.isPrimitive() || type.isEnum() || type == String.class);
  }

  @Nullable Object execute(@Nullable Object input, TaskContext element) throws Exception {
    try (var _ = body.restoreContext(headers, element)) {
      return body.execute(nextComputation(), input, element);
    } finally {
      threadState.restore();
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private DistributedComputation<?, ?> nextComputation() {
    if (used && needsCopies) {
      var copy = (DistributedComputation<?, ?>) requireNonNull(body.decodeComputation());
      // Single tasks share a large computation too.
      needsCopies = copy != computation;
      computation = copy;
    }
    used = true;
    return computation;
  }
}
