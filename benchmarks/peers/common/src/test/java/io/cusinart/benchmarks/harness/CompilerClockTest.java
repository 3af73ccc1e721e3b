package io.cusinart.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompilerClockTest {

  @TempDir Path proc;

  private Path thread(int id, String name, int ticks) throws IOException {
    Path stat = Files.createDirectories(proc.resolve("7/task/" + id)).resolve("stat");
    return Files.writeString(
        stat, "%s (%s) S 1 1 1 0 -1 0 0 0 0 0 %s 0 0".formatted(id, name, ticks));
  }

  @Test
  void onlyCompilerThreadsCountEvenAfterTheyHaveEnded() throws IOException {
    var clock = new CompilerClock(proc, List.of(7L));
    thread(7, "java", 500);
    thread(8, "C1 CompilerThre", 1);
    Path ending = thread(9, "C2 CompilerThre", 20);
    assertThat(clock.read()).hasMillis(210);

    Files.delete(ending);
    thread(8, "C1 CompilerThre", 3);

    assertThat(clock.read()).hasMillis(230);
  }
}
