package io.cusinart.core.engine;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.PrivilegedAction;
import java.security.PrivilegedExceptionAction;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the adapters of {@link Executors#callable}, which cannot be sent, by the tasks in them.
 * The JDK has no method that returns such a task, so the adapter's fields are read. Stateless.
 */
final class ExecutorsAdapters {

  /**
   * The part of a callable that is sent.
   *
   * @param value converts the result of the body to the result of the callable
   */
  record Unwrapped(Object body, Function<Optional<Object>, @Nullable Object> value) {}

  /** Runs a {@link PrivilegedAction}. */
  record ActionCall(PrivilegedAction<?> action) implements Callable<Object> {
    @Override
    public Object call() {
      return action.run();
    }
  }

  /** Runs a {@link PrivilegedExceptionAction}. */
  record ExceptionActionCall(PrivilegedExceptionAction<?> action) implements Callable<Object> {
    @Override
    public Object call() throws Exception {
      return action.run();
    }
  }

  private ExecutorsAdapters() {}

  /**
   * Returns the task in an adapter, or any other callable as it is.
   *
   * @throws RejectedExecutionException if the JVM does not allow reading the adapter
   */
  static Unwrapped unwrap(Callable<?> callable) {
    if (callable.getClass().getNestHost() != Executors.class) {
      return new Unwrapped(callable, result -> result.orElse(null));
    }
    Optional<Runnable> runnable = fieldOf(callable, Runnable.class);
    if (runnable.isPresent()) {
      Object fixedResult = fieldOf(callable, Object.class).orElse(null);
      return new Unwrapped(runnable.get(), _ -> fixedResult);
    }
    return fieldOf(callable, PrivilegedAction.class)
        .<Callable<?>>map(ActionCall::new)
        .or(() -> fieldOf(callable, PrivilegedExceptionAction.class).map(ExceptionActionCall::new))
        .or(() -> fieldOf(callable, Callable.class).map(inner -> (Callable<?>) inner))
        .map(ExecutorsAdapters::unwrap)
        .orElseThrow(() -> unreadable(null));
  }

  private static <T> Optional<T> fieldOf(Object adapter, Class<T> declaredType) {
    return Arrays.stream(adapter.getClass().getDeclaredFields())
        .filter(each -> each.getType() == declaredType && !Modifier.isStatic(each.getModifiers()))
        .findFirst()
        .flatMap(field -> Optional.ofNullable(read(field, adapter)))
        .map(declaredType::cast);
  }

  /** Calls {@code Unsafe} by reflection, because the compiler's warning cannot be suppressed. */
  private static @Nullable Object read(Field field, Object adapter) {
    try {
      if (field.trySetAccessible()) {
        return field.get(adapter);
      }
      Class<?> type = Class.forName("sun.misc.Unsafe");
      Field instance = type.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      Object unsafe = instance.get(null);
      Object offset = type.getMethod("objectFieldOffset", Field.class).invoke(unsafe, field);
      return type.getMethod("getObject", Object.class, long.class).invoke(unsafe, adapter, offset);
    } catch (ReflectiveOperationException denied) {
      throw unreadable(denied);
    }
  }

  private static RejectedExecutionException unreadable(@Nullable Throwable cause) {
    return new RejectedExecutionException(
        "this JVM does not allow reading the task in an adapter of Executors.callable; pass the"
            + " task itself, as in submit(runnable, result), or add the JVM option --add-opens"
            + " java.base/java.util.concurrent=ALL-UNNAMED",
        cause);
  }
}
