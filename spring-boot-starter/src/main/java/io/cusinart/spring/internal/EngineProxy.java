package io.cusinart.spring.internal;

import io.cusinart.api.ExecutionEngine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The engine that beans receive before there is a node. It passes each call to the engine of the
 * current node, including the default methods, which that engine overrides. Thread-safe.
 */
final class EngineProxy implements InvocationHandler {

  private final Supplier<ExecutionEngine> current;

  private EngineProxy(Supplier<ExecutionEngine> current) {
    this.current = current;
  }

  static ExecutionEngine of(Supplier<ExecutionEngine> current) {
    return (ExecutionEngine)
        Proxy.newProxyInstance(
            ExecutionEngine.class.getClassLoader(),
            new Class<?>[] {ExecutionEngine.class},
            new EngineProxy(current));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The proxy has the equality of Object.
  public @Nullable Object invoke(Object proxy, Method method, @Nullable Object[] arguments)
      throws Throwable {
    if (method.getDeclaringClass() == Object.class) {
      return switch (method.getName()) {
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> System.identityHashCode(proxy);
        default -> "the ExecutionEngine of the application";
      };
    }
    try {
      return method.invoke(current.get(), arguments);
    } catch (InvocationTargetException failed) {
      throw failed.getTargetException();
    }
  }
}
