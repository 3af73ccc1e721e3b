package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;

/** One version of an application's classes, with some values of them. */
public record CompiledVersion(ClassLoader loader, List<?> values) {

  /**
   * Compiles a version.
   *
   * @param types the declarations of the members of the class {@code app.Shop}
   * @param values expressions, separated by commas
   */
  public static CompiledVersion of(Path parent, String types, String values)
      throws IOException, ReflectiveOperationException {
    Path directory = Files.createTempDirectory(parent, "version");
    String source =
        "package app; import java.util.*; public class Shop { %s public static List<?> values = List.of(%s); }"
            .formatted(types, values);
    Path file = Files.writeString(directory.resolve("Shop.java"), source);
    String folder = directory.toString();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", folder, "-d", folder, file.toString()))
        .isZero();
    var loader =
        new URLClassLoader(
            new URL[] {directory.toUri().toURL()}, CompiledVersion.class.getClassLoader());
    return new CompiledVersion(
        loader, (List<?>) loader.loadClass("app.Shop").getField("values").get(null));
  }

  /** Returns the value of the expression with this index. */
  public Object value(int index) {
    return values.get(index);
  }
}
