package io.cusinart.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The AOT caches with which the nodes of tests start, and the behavior without one. */
final class AotCachesIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Test
  void aotCacheMatchesTheClassPathOfTests() {
    assertCacheMatches(ChildMain.command("say", "7").withAotCache());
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
    JavaCommand plain = ChildMain.command("say", "7");

    JavaCommand extended =
        plain.withClassPath(jar + File.pathSeparator + plain.classPath()).withAotCache();

    assertThat(extended.jvmArgs()).isEqualTo(plain.withAotCache().jvmArgs());
    assertCacheMatches(extended);
  }

  @Test
  void commandIsUnchangedIfNoAotCacheCanBeCreated(@TempDir Path directory) throws IOException {
    JavaCommand command = ChildMain.command("say", "7");
    Path file = Files.createFile(directory.resolve("no-folder"));

    assertThat(AotCaches.speedUp(command, file)).isEqualTo(command);
  }
}
