package io.cusinart.core.analysis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.TaskContext;
import io.cusinart.core.program.PerWorker;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.tools.ToolProvider;

/** A program from the resources, each of whose public methods returns a function. */
public record CompiledCases(Class<?> type, List<String> lines) {

  /** Compiles and loads the class {@code shop.NAME}. */
  public static CompiledCases compile(String name, Path folder) throws IOException {
    String source;
    try (InputStream in = CompiledCases.class.getResourceAsStream("/analysis/" + name + ".java")) {
      source = new String(requireNonNull(in).readAllBytes(), UTF_8);
    }
    compileTo(folder, Files.writeString(folder.resolve(name + ".java"), source));
    return new CompiledCases(load(folder, "shop." + name), source.lines().toList());
  }

  static void compileTo(Path folder, Path... sources) {
    String classPath =
        locationOf(TaskContext.class) + File.pathSeparator + locationOf(PerWorker.class);
    var arguments =
        new ArrayList<>(List.of("-g", "-proc:none", "-cp", classPath, "-d", "" + folder));
    Arrays.stream(sources).map(Path::toString).forEach(arguments::add);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();
  }

  private static Path locationOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  static Class<?> load(Path entry, String name) throws IOException {
    try {
      URL[] urls = {entry.toUri().toURL()};
      return new URLClassLoader(urls, CompiledCases.class.getClassLoader()).loadClass(name);
    } catch (ClassNotFoundException missing) {
      throw new IOException(missing);
    }
  }

  List<String> names() {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(each -> Modifier.isPublic(each.getModifiers()))
        .map(Method::getName)
        .sorted()
        .toList();
  }

  /** Runs a case, and returns its function. */
  public Object create(String name) throws ReflectiveOperationException {
    return type.getMethod(name).invoke(null);
  }
}
