package io.cusinart.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The AOT cache that a long-running command passes to the JVMs that it starts. */
@Tag("cluster")
@EnabledOnOs({OS.LINUX, OS.MAC})
final class LauncherCacheTest {

  /** Prints what a child would get, before and after a jar is unpacked again. */
  static final class Supervisor {

    private Supervisor() {}

    public static void main(String[] args) throws IOException {
      printCacheOfChild();
      Path jar = Path.of(args[0]);
      FileTime modified = Files.getLastModifiedTime(jar);
      Files.write(jar, Files.readAllBytes(jar));
      Files.setLastModifiedTime(jar, modified);
      printCacheOfChild();
    }

    private static void printCacheOfChild() {
      JavaCommand child = JavaCommand.of(Supervisor.class).withAotCache();
      boolean cached = child.jvmArgs().stream().anyMatch(each -> each.startsWith("-XX:AOTCache="));
      boolean inherited = !"".equals(child.environment().get(JavaCommand.AOT_CACHE));
      System.out.println("cached " + cached + ", inherited " + inherited);
    }
  }

  @Test
  void childGetsNoCacheAfterAJarWasReplacedByOneWithTheSameSizeAndTime(@TempDir Path directory)
      throws Exception {
    Path jar = directory.resolve("runtime.jar");
    new JarOutputStream(Files.newOutputStream(jar), new Manifest()).close();
    Path cache = Files.createFile(directory.resolve("node.aot"));
    String classPath =
        String.join(
            File.pathSeparator,
            jar.toString(),
            locationOf(JavaCommand.class),
            locationOf(Supervisor.class));

    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess supervisor =
          group.start(
              JavaCommand.of(Supervisor.class)
                  .quickJvm()
                  .withClassPath(classPath)
                  .withEnvironment(JavaCommand.AOT_CACHE, cache.toString())
                  .withArgs(jar.toString()));

      assertThat(supervisor.awaitExit(Duration.ofMinutes(1))).as("%s", supervisor.lines()).isZero();
      assertThat(supervisor.lines())
          .containsSubsequence("cached true, inherited true", "cached false, inherited false");
    }
  }

  private static String locationOf(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }
}
