package io.cusinart.cli.submit;

import io.cusinart.core.code.BuildClassLoader;
import io.cusinart.core.program.ValueSerializer;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Registers the {@link ValueSerializer}s among the classes that {@code submit} has compiled. */
final class SerializerIndex {
  private static final String SUFFIX = ".class";

  private SerializerIndex() {}

  /**
   * Writes the services file into a folder of classes, if it has serializers. Runs none of them.
   */
  static void write(Path classes, List<Path> libraries) throws IOException {
    List<Path> classPath = Stream.concat(Stream.of(classes), libraries.stream()).toList();
    List<String> names;
    try (var loader =
            new URLClassLoader(
                BuildClassLoader.urlsOf(classPath), ValueSerializer.class.getClassLoader());
        Stream<Path> files = Files.walk(classes)) {
      names =
          files
              .map(file -> classes.relativize(file).toString().replace(File.separatorChar, '.'))
              .filter(file -> file.endsWith(SUFFIX))
              .map(file -> file.substring(0, file.length() - SUFFIX.length()))
              .filter(name -> isSerializer(name, loader))
              .sorted()
              .toList();
    }
    if (!names.isEmpty()) {
      Path services = Files.createDirectories(classes.resolve("META-INF/services"));
      Files.write(services.resolve(ValueSerializer.class.getName()), names);
    }
  }

  private static boolean isSerializer(String name, ClassLoader loader) {
    try {
      Class<?> type = Class.forName(name, false, loader);
      if (!ValueSerializer.class.isAssignableFrom(type)
          || Modifier.isAbstract(type.getModifiers())) {
        return false;
      }
      // An inner class is listed so that the runtime tells its author to make it static.
      boolean inner = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
      return inner
          || Arrays.stream(type.getDeclaredConstructors())
              .anyMatch(constructor -> constructor.getParameterCount() == 0);
    } catch (ClassNotFoundException | LinkageError _) {
      // The program reports this itself if it uses the class.
      return false;
    }
  }
}
