package io.cusinart.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The AOT caches with which the nodes of tests start, and the behavior without one. */
@Tag("slow")
final class AotCachesIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** A program that only exits. */
  static final class ExitsWith7 {

    private ExitsWith7() {}

    public static void main(String[] args) {
      System.exit(7);
    }
  }

  @Test
  void aotCacheMatchesTheClassPathOfTests() {
    assertCacheMatches(JavaCommand.of(ExitsWith7.class).quickJvm().withAotCache());
  }

  /** Uses a mode in which a JVM exits at once if its cache does not match. */
  private static void assertCacheMatches(JavaCommand command) {
    assertThat(command.jvmArgs()).anyMatch(each -> each.startsWith("-XX:AOTCache="));
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess child = group.start(command.plusJvmArgs("-XX:AOTMode=on"));
      assertThat(child.awaitExit(TIMEOUT)).as("%s", child.lines()).isEqualTo(7);
    }
  }

  @Test
  void classPathWithAFurtherJarUsesTheSameAotCache(@TempDir Path directory) throws IOException {
    Path jar = directory.resolve("service.jar");
    new JarOutputStream(Files.newOutputStream(jar), new Manifest()).close();
    JavaCommand plain = JavaCommand.of(ExitsWith7.class).quickJvm();

    JavaCommand extended =
        plain.withClassPath(jar + File.pathSeparator + plain.classPath()).withAotCache();

    assertThat(extended.jvmArgs()).isEqualTo(plain.withAotCache().jvmArgs());
    assertCacheMatches(extended);
  }

  @Test
  void aotCacheIsNamedOnlyOnceItExists(@TempDir Path directory) throws IOException {
    JavaCommand command = JavaCommand.of(ExitsWith7.class);
    Path cache = directory.resolve("node.aot");
    assertThat(command.withAotCache(cache)).isEqualTo(command);

    Files.createFile(cache);

    assertThat(command.withAotCache(cache).jvmArgs()).contains("-XX:AOTCache=" + cache);
  }

  @Test
  void commandIsUnchangedIfNoAotCacheCanBeCreated(@TempDir Path directory) throws IOException {
    JavaCommand command = JavaCommand.of(ExitsWith7.class).quickJvm();
    Path file = Files.createFile(directory.resolve("no-folder"));

    assertThat(AotCaches.speedUp(command, file)).isEqualTo(command);
  }
}
