package io.cusinart.cli.submit;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** The main method of a program, as the Java launcher selects it (JLS 12.1.4). */
record MainMethod(Class<?> type, Method method) {

  /** Returns the method of a class; one with parameters takes precedence. */
  static Optional<MainMethod> of(Class<?> type) {
    return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
        .flatMap(each -> Arrays.stream(each.getDeclaredMethods()))
        .filter(MainMethod::isCandidate)
        .min(Comparator.comparing(method -> method.getParameterCount() == 0))
        .map(method -> new MainMethod(type, method));
  }

  /** Returns the {@code Main-Class} of a jar. */
  static Optional<String> classNameIn(Path jar) throws IOException {
    try (var file = new JarFile(jar.toFile())) {
      return Optional.ofNullable(file.getManifest())
          .map(manifest -> manifest.getMainAttributes().getValue(Attributes.Name.MAIN_CLASS));
    }
  }

  private static boolean isCandidate(Method method) {
    return method.getName().equals("main")
        && method.getReturnType() == void.class
        && !Modifier.isPrivate(method.getModifiers())
        && (method.getParameterCount() == 0
            || Arrays.equals(method.getParameterTypes(), new Class<?>[] {String[].class}));
  }

  /**
   * Runs the program.
   *
   * @throws InvocationTargetException with the exception of the program
   */
  void invoke(List<String> arguments) throws ReflectiveOperationException {
    Object instance = null;
    if (!Modifier.isStatic(method.getModifiers())) {
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      instance = constructor.newInstance();
    }
    method.setAccessible(true);
    if (method.getParameterCount() == 0) {
      method.invoke(instance);
    } else {
      method.invoke(instance, (Object) arguments.toArray(String[]::new));
    }
  }
}
