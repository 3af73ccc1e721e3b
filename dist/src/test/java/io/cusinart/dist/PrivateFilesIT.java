package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The modes of the files that the archive's commands leave, with default options. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class PrivateFilesIT {

  private static final String PRIVATE_DIRECTORY = "rwx------";

  private static final String PROGRAM =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;
      import java.lang.foreign.*;

      static int crash() {
        return MemorySegment.NULL.reinterpret(4).get(ValueLayout.JAVA_INT, 0);
      }

      void main(String[] args) throws IOException {
        if (args[0].equals("main")) {
          crash();
        }
        try (var cluster = Cusinart.connect()) {
          var engine = cluster.engine();
          if (args[0].equals("node")) {
            engine.submit((Integer _, TaskContext _) -> crash(), 0);
            LockSupport.parkNanos(Long.MAX_VALUE);
          }
          Files.writeString(Path.of("result.txt"), "");
          IO.println("recorded in " + engine.submit(
              (String key, TaskContext _) -> System.getProperty(key), "jdk.jfr.repository").join());
          for (var task : List.of(
              engine.submit((String row, TaskContext _) -> Integer.valueOf(row), "secret"),
              engine.submit(DistributedComputation.isolated((Integer _, TaskContext _) -> crash()), 0))) {
            try {
              task.join();
            } catch (RuntimeException expected) {
              IO.println(expected);
            }
          }
        }
      }
      """;

  private static String modeOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private static void assertInPrivateDirectory(String file) throws IOException {
    assertThat(Path.of(file)).exists();
    assertThat(modeOf(Path.of(file).resolveSibling(""))).as(file).isEqualTo(PRIVATE_DIRECTORY);
  }

  private static String reportOf(Started process) throws IOException {
    return process.awaitOutput("/\\S+/hs_err_pid\\d+\\.log").group();
  }

  @Test
  void logsInputsRecordingsAndCrashReportsArePrivate(@TempDir Path directory) throws IOException {
    try (var installation = new Installation(directory)) {
      Path work = installation.work();
      Files.writeString(work.resolve("App.java"), PROGRAM);
      var home = Map.of("XDG_STATE_HOME", "" + work.resolve("state"));
      Started up = installation.cusinart(home, "up --nodes 1 --heap 256m");
      up.awaitOutput("is up;");
      assertThat(modeOf(work.resolve("cusinart-data"))).isEqualTo(PRIVATE_DIRECTORY);

      Started tasks = installation.cusinart("submit --hotspots App.java tasks");
      tasks.awaitExit(0);
      assertInPrivateDirectory(reportOf(tasks));
      assertInPrivateDirectory(tasks.awaitOutput("recorded in (\\S+)").group(1));
      assertInPrivateDirectory(
          "" + work.resolve(tasks.awaitOutput("flame graph: (\\S+)").group(1)));
      assertThat(modeOf(work.resolve("result.txt"))).isEqualTo(modeOf(work.resolve("App.java")));

      String task = installation.cusinart("replay").awaitOutput("(t-\\S+) .*NumberFormat").group(1);
      installation.cusinart("replay " + task + " --out task.cusinart").awaitExit(0);
      assertThat(modeOf(work.resolve("task.cusinart"))).isEqualTo("rw-------");

      assertInPrivateDirectory(reportOf(installation.cusinart(home, "submit App.java main")));
      var readOnly = Map.of("XDG_STATE_HOME", "" + installation.home(), "TMPDIR", "" + work);
      assertInPrivateDirectory(reportOf(installation.cusinart(readOnly, "submit App.java main")));

      var _ = installation.cusinart("submit App.java node");
      var log = new Started(up.process(), work.resolve("cusinart-data/logs/node-1.log"));
      assertInPrivateDirectory(log.awaitOutput("/\\S+/state/\\S+/hs_err_pid\\d+\\.log").group());
    }
  }
}
