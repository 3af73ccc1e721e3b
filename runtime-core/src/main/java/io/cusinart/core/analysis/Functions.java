package io.cusinart.core.analysis;

import io.cusinart.api.DistributedComputation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the program's functions in the runtime's objects, such as a dataset's stage. Stateless. */
final class Functions {

  /** A field of the runtime, and whether its declaration says that it holds functions. */
  private record Part(Field field, boolean isFunction) {}

  /** Other objects of the runtime are handles, which lead to the whole node. */
  private static final ClassValue<List<Part>> PARTS =
      new ClassValue<>() {
        @Override
        protected List<Part> computeValue(Class<?> type) {
          var parts = new ArrayList<Part>();
          for (Field each :
              ProgramClasses.isRuntime(type.getName()) && (type.isRecord() || isFunctionType(type))
                  ? Fields.referencesOf(type)
                  : List.<Field>of()) {
            parts.add(new Part(each, holdsFunctions(each)));
          }
          return List.copyOf(parts);
        }
      };

  /** Limits the search in objects that refer to each other. */
  private static final int MAX_DEPTH = 16;

  private Functions() {}

  /** Tests if a type is or implements one that the runtime calls as a task or a part of one. */
  static boolean isFunctionType(Class<?> type) {
    return !interfacesOf(type, new ArrayList<>()).isEmpty();
  }

  private static List<Class<?>> interfacesOf(@Nullable Class<?> type, List<Class<?>> found) {
    if (type == DistributedComputation.class
        || (type != null
            && ProgramClasses.isRuntime(type.getName())
            && type.isAnnotationPresent(FunctionalInterface.class))) {
      found.add(type);
    } else if (type != null) {
      for (Class<?> each : type.getInterfaces()) {
        interfacesOf(each, found);
      }
      interfacesOf(type.getSuperclass(), found);
    }
    return found;
  }

  /** Returns the methods by which the runtime calls an object of a class. */
  static List<Method> methodsOf(Class<?> function) {
    List<Class<?>> interfaces = interfacesOf(function, new ArrayList<>());
    if (interfaces.isEmpty()) {
      interfaces.add(Callable.class.isAssignableFrom(function) ? Callable.class : Runnable.class);
    }
    var methods = new ArrayList<Method>();
    for (Class<?> type : interfaces) {
      for (Method each : type.getMethods()) {
        if (Modifier.isAbstract(each.getModifiers()) && !each.getName().equals("equals")) {
          methods.add(each);
        }
      }
    }
    return methods;
  }

  private static boolean holdsFunctions(Field field) {
    Type type = field.getType();
    if (type == List.class && field.getGenericType() instanceof ParameterizedType list) {
      type = list.getActualTypeArguments()[0];
    }
    return (type instanceof ParameterizedType generic ? generic.getRawType() : type)
            instanceof Class<?> declared
        && declared.isInterface()
        && isFunctionType(declared);
  }

  /** Tests if an object of this class may have functions in its fields. */
  static boolean mayHoldFunctions(Class<?> type) {
    return !PARTS.get(type).isEmpty();
  }

  /**
   * Passes the program's functions in an object to an action.
   *
   * @param isFunction false if the object is data unless it belongs to the runtime, as an input is
   */
  static void forEachIn(Object value, boolean isFunction, Consumer<Object> action) {
    visit(value, isFunction, action, 0);
  }

  private static void visit(
      @Nullable Object value, boolean isFunction, Consumer<Object> action, int depth) {
    if (value == null || depth > MAX_DEPTH) {
      return;
    }
    Class<?> type = value.getClass();
    if (value instanceof List<?> list && Fields.isJdk(type)) {
      Object first = list.isEmpty() ? null : list.getFirst();
      if (isFunction || (first != null && mayHoldFunctions(first.getClass()))) {
        for (Object each : list) {
          visit(each, isFunction, action, depth + 1);
        }
      }
    } else if (ProgramClasses.isRuntime(type.getName())) {
      for (Part each : PARTS.get(type)) {
        visit(Fields.read(each.field(), value), each.isFunction(), action, depth + 1);
      }
    } else if (isFunction && !Fields.isJdk(type)) {
      action.accept(value);
    }
  }
}
