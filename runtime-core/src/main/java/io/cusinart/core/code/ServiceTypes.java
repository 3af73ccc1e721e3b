package io.cusinart.core.code;

import java.lang.reflect.Executable;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the classes that a shipped build must share with its worker in order to call the worker's
 * services: the types of the services, and all types in their public signatures.
 */
final class ServiceTypes {
  private final Set<Type> visited = new HashSet<>();
  private final Set<Class<?>> classes = new HashSet<>();

  private ServiceTypes() {}

  static Set<String> namesOf(Collection<Class<?>> services) {
    return classesOf(services).stream().map(Class::getName).collect(Collectors.toSet());
  }

  static Set<Class<?>> classesOf(Collection<Class<?>> services) {
    var types = new ServiceTypes();
    services.forEach(types::add);
    return types.classes;
  }

  private void add(@Nullable Type type) {
    if (type == null || !visited.add(type)) {
      return;
    }
    switch (type) {
      case Class<?> plain when plain.isArray() -> add(plain.componentType());
      case Class<?> plain -> addClass(plain);
      case ParameterizedType generic -> {
        add(generic.getRawType());
        addAll(generic.getActualTypeArguments());
      }
      case GenericArrayType array -> add(array.getGenericComponentType());
      case WildcardType wildcard -> {
        addAll(wildcard.getUpperBounds());
        addAll(wildcard.getLowerBounds());
      }
      case TypeVariable<?> variable -> addAll(variable.getBounds());
      default -> {}
    }
  }

  private void addAll(Type @Nullable [] types) {
    if (types != null) {
      Arrays.stream(types).forEach(this::add);
    }
  }

  private void addClass(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    if (loader == null
        || loader.equals(ClassLoader.getPlatformClassLoader())
        || BuildClassLoader.isApi(type.getName())) {
      return;
    }
    classes.add(type);
    try {
      addSignatures(type);
    } catch (LinkageError | TypeNotPresentException _) {
      // A signature names an optional dependency that the worker lacks, so no task can use it.
    }
  }

  private void addSignatures(Class<?> type) {
    add(type.getGenericSuperclass());
    addAll(type.getGenericInterfaces());
    addAll(type.getPermittedSubclasses());
    Arrays.stream(type.getFields()).forEach(field -> add(field.getGenericType()));
    Arrays.stream(type.getMethods()).forEach(method -> add(method.getGenericReturnType()));
    Stream.<Executable>concat(
            Arrays.stream(type.getMethods()), Arrays.stream(type.getConstructors()))
        .forEach(each -> {
          addAll(each.getGenericParameterTypes());
          addAll(each.getGenericExceptionTypes());
        });
  }
}
