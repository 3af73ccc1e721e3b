package io.cusinart.spring.internal;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The engine or service that beans receive before there is a node. It passes each call to the
 * object of the current node, including the default methods, which that object may override.
 * Without a node, only an executor can be obtained. Thread-safe.
 */
final class NodeProxy implements InvocationHandler {

  private final Class<?> type;
  private final Supplier<?> current;

  private NodeProxy(Class<?> type, Supplier<?> current) {
    this.type = type;
    this.current = current;
  }

  static <T> T of(Class<T> type, Supplier<T> current) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, new NodeProxy(type, current)));
  }

  static boolean isProxy(Object bean) {
    return Proxy.isProxyClass(bean.getClass())
        && Proxy.getInvocationHandler(bean) instanceof NodeProxy;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The proxy has the equality of Object.
  public @Nullable Object invoke(Object proxy, Method method, @Nullable Object[] arguments)
      throws Throwable {
    if (method.getDeclaringClass() == Object.class) {
      return switch (method.getName()) {
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> System.identityHashCode(proxy);
        default -> "the " + type.getSimpleName() + " of the application";
      };
    }
    Object target;
    try {
      target = current.get();
    } catch (RuntimeFailure.Unavailable noNode) {
      if (!method.getName().equals("asExecutorService")) {
        throw noNode;
      }
      Options options = method.getParameterCount() == 0 ? Options.DEFAULT : (Options) arguments[0];
      return new DeferredExecutor(
          () -> (ExecutionEngine) current.get(), requireNonNull(options, "options"));
    }
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException failed) {
      throw failed.getTargetException();
    }
  }
}
