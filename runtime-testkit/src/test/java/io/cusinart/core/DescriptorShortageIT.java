package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.ParentWatch;
import java.io.Closeable;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A worker in a process of its own, whose tasks use up its file descriptors. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class DescriptorShortageIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void workerOutlastsAShortageAndRecovers(@TempDir Path directory) throws Exception {
    var command = new ArrayList<>(List.of("sh", "-c", "ulimit -n 1024 && exec \"$@\"", "sh"));
    command.addAll(
        JavaCommand.of(LeakingWorker.class)
            .quickJvm()
            .withClassPath(classPathOfJars(directory))
            .commandLine());
    Path log = directory.resolve("log");
    Process worker =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(worker.waitFor(PATIENCE.multipliedBy(4))).isTrue();
      assertThat(worker.exitValue()).as("%s", Files.readString(log)).isZero();
      assertThat(log).content().doesNotContain("Unable to open /proc");
    } finally {
      worker.destroyForcibly();
    }
  }

  /** Loading a class from a folder needs a descriptor. */
  private static String classPathOfJars(Path directory) {
    var jars = new ArrayList<String>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (new File(entry).isDirectory()) {
        jars.add(directory.resolve(jars.size() + ".jar").toString());
        assertThat(
                ToolProvider.findFirst("jar")
                    .orElseThrow()
                    .run(System.out, System.err, "-c0f", jars.getLast(), "-C", entry, "."))
            .isZero();
      } else {
        jars.add(entry);
      }
    }
    return String.join(File.pathSeparator, jars);
  }

  /** Exits with 0 if all its assertions hold. */
  static final class LeakingWorker {
    private static final Queue<Closeable> OPEN = new ConcurrentLinkedQueue<>();
    private static final CompletableFuture<Process> CHILD = new CompletableFuture<>();

    record Leak() implements DistributedComputation<String, Integer> {
      @Override
      public Integer execute(String path, TaskContext task) throws IOException {
        while (true) {
          OPEN.add(new FileInputStream(path));
        }
      }
    }

    /** Makes the pool list the child processes, which needs a descriptor. */
    record AwaitChild() implements DistributedComputation<String, Integer> {
      @Override
      public Integer execute(String command, TaskContext task) throws Exception {
        Process child = new ProcessBuilder(command).start();
        CHILD.complete(child);
        return child.waitFor();
      }
    }

    private LeakingWorker() {}

    public static void main(String[] args) throws IOException {
      ParentWatch.exitWithParent();
      try (Cusinart node = Cusinart.start(NodeSettings.defaults())) {
        leakInApplication(node);
        node.services().service(WorkerSupport.class).ownProcess();
        leakInOwnProcess(node);
      }
      System.exit(0);
    }

    private static void leakInApplication(Cusinart node) throws IOException {
      var waiting = node.engine().submit(new AwaitChild(), "cat");
      Process child = CHILD.join();
      var _ = node.engine().submit(new Leak(), "/dev/zero");
      await()
          .atMost(PATIENCE)
          .during(Duration.ofSeconds(3))
          .until(() -> findIssue(node).isPresent());
      assertThat(findIssue(node).orElseThrow().text()).contains("/dev/zero", "$Leak");

      child.getOutputStream().close();
      assertThat(waiting.join()).isZero();
      closeAll(node);
    }

    private static void leakInOwnProcess(Cusinart node) throws IOException {
      await().atMost(PATIENCE).until(() -> countReserve() >= 64);
      var _ = node.engine().submit(new Leak(), "/dev/zero");
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> findIssue(node).isPresent() && countReserve() < 4);

      closeAll(node);
      assertThat(node.engine().submit(new AwaitChild(), "true").join()).isZero();
    }

    private static long countReserve() throws IOException {
      long count = 0;
      for (File each : Objects.requireNonNull(new File("/proc/self/fd").listFiles())) {
        count += each.getCanonicalPath().equals("/dev/null") ? 1 : 0;
      }
      return count;
    }

    private static void closeAll(Cusinart node) throws IOException {
      while (!OPEN.isEmpty()) {
        OPEN.remove().close();
      }
      await().atMost(PATIENCE).until(() -> findIssue(node).isEmpty());
    }

    private static Optional<HealthIssue> findIssue(Cusinart node) {
      return node.healthIssues().stream().filter(HealthIssue::asksForRestart).findFirst();
    }
  }
}
