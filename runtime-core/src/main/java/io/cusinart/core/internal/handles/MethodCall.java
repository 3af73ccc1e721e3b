package io.cusinart.core.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.actors.ActorHandle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A call that names a method of an interface, and so needs no class of the caller. Immutable by
 * convention.
 *
 * @param type the simple name of the interface
 * @param signature the name of the method, with the simple names of its parameters' types
 */
public record MethodCall(String type, String signature, List<@Nullable Object> arguments)
    implements ActorHandle.Call<Object, @Nullable Object> {

  /** Returns an object whose methods are calls of an actor. */
  static <I> I proxyOf(ActorHandle<?> actor, Class<I> type) {
    if (!type.isInterface()) {
      throw new RuntimeFailure.Invalid(
          "%s is not an interface; declare one that the actor's class implements"
              .formatted(type.getName()));
    }
    InvocationHandler handler =
        (proxy, method, given) -> {
          List<@Nullable Object> arguments =
              given == null ? new ArrayList<>() : new ArrayList<>(Arrays.asList(given));
          return switch (signatureOf(method)) {
            case "equals(Object)" -> isSame(proxy, arguments.getFirst());
            case "hashCode()" -> System.identityHashCode(proxy);
            case "toString()" -> actor.toString();
            case String other -> actor.call(new MethodCall(type.getSimpleName(), other, arguments));
          };
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @SuppressWarnings("ReferenceEquality") // A proxy has the equality of Object.
  private static boolean isSame(Object proxy, @Nullable Object other) {
    return proxy == other;
  }

  /** Tests if a class, or one of its superclasses or interfaces, has this simple name. */
  public static boolean hasSupertype(Class<?> type, String simpleName) {
    return supertypesOf(type).anyMatch(each -> each.getSimpleName().equals(simpleName));
  }

  private static Stream<Class<?>> supertypesOf(Class<?> type) {
    Stream<Class<?>> direct =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(Stream.of(type), direct.flatMap(MethodCall::supertypesOf));
  }

  private static String signatureOf(Method method) {
    return Stream.of(method.getParameterTypes())
        .map(Class::getSimpleName)
        .collect(Collectors.joining(", ", method.getName() + "(", ")"));
  }

  @Override
  public @Nullable Object apply(Object actor) throws Exception {
    Method method =
        supertypesOf(actor.getClass())
            .filter(each -> each.isInterface() && each.getSimpleName().equals(type))
            .flatMap(each -> Stream.of(each.getMethods()))
            .filter(each -> !Modifier.isStatic(each.getModifiers()))
            .filter(each -> signatureOf(each).equals(signature))
            .findFirst()
            .orElse(null);
    if (method == null) {
      return new NamedHandle.Refusal(
          "the actor's class %s does not implement %s.%s; if an older build has created it, stop() it"
              .formatted(actor.getClass().getSimpleName(), type, signature),
          false);
    }
    var _ = method.trySetAccessible();
    try {
      return method.invoke(actor, arguments.toArray());
    } catch (InvocationTargetException thrown) {
      if (thrown.getCause() instanceof Error error) {
        throw error;
      }
      throw thrown.getCause() instanceof Exception cause ? cause : thrown;
    }
  }
}
