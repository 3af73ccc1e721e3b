package io.cusinart.cli.submit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the registration of the serializers in a source file. */
final class SerializerIndexTest {

  @Test
  void concreteSerializersAreListedWithoutRunningThem(@TempDir Path classes) throws IOException {
    Path source =
        Files.writeString(
            classes.resolve("App.java"),
            """
            package app;
            class App {
              abstract static class Base implements io.cusinart.core.program.ValueSerializer<Thread> {
                public Class<Thread> type() { return Thread.class; }
                public byte[] serialize(Thread value) { return null; }
                public Thread deserialize(Class<? extends Thread> type, byte[] bytes) { return null; }
              }
              private static class Concrete extends Base { static int broken = Integer.parseInt(""); }
              static class Configurable extends Base { Configurable(int level) {} }
            }
            """);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", "" + classes, "" + source))
        .isZero();

    SerializerIndex.write(classes, List.of());

    assertThat(classes.resolve("META-INF/services/io.cusinart.core.program.ValueSerializer"))
        .hasContent("app.App$Concrete");
  }
}
