package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@code main} of a submitted program behaves as it does under {@code java}. */
@Tag("slow")
final class ProgramIT {
  private static final String APP =
      """
      import io.cusinart.core.Cusinart;

      void main() {
        var client = Cusinart.connect();
        IO.println(client.engine().submit(new Describe(), "colour").join());
        IO.println(com.typesafe.config.ConfigFactory.load().getStringList("cusinart.code.system-properties"));
        Thread main = Thread.currentThread();
        new Thread(() -> {
          try {
            main.join();
          } catch (InterruptedException e) {
            return;
          }
          IO.println("after " + main.getName() + ": " + client.engine().submit(new Describe(), "x").join());
        }).start();
        Thread.setDefaultUncaughtExceptionHandler((_, e) -> IO.println("handled " + e.getMessage()));
        throw new IllegalStateException("failure");
      }
      """;

  private static final String DESCRIBE =
      """
      import io.cusinart.api.*;

      record Describe() implements DistributedComputation<String, String> {
        public String execute(String key, TaskContext task) {
          return System.getProperty(key) + " " + (Runtime.getRuntime().maxMemory() > 200 << 20);
        }
      }
      """;

  @Test
  void programOutlivesMainAndRunsOnNodesWithTheirOptions(@TempDir Path directory)
      throws IOException {
    Path app = Files.writeString(directory.resolve("App.java"), APP);
    Files.writeString(directory.resolve("Describe.java"), DESCRIBE);
    try (var _ = new UpProcess(directory, 1, "", "--heap", "256m", "--jvm-option", "-Dcolour=a b");
        var programs = new SubmittedPrograms(directory)) {
      List<String> lines = programs.run(1, "submit", "-Dshop.vat=19", "" + app);

      assertThat(lines)
          .containsSubsequence(
              "a b true", "[shop.vat]", "handled failure", "after main: null true");
    }
  }
}
