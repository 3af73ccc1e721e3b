package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The crawler of the examples, with real processes. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class CrawlerIT {

  private static final Path EXAMPLE = Path.of("../examples/Crawler.java").toAbsolutePath();

  @TempDir Path directory;

  @Test
  void sizeIsExactAfterTheLastJobAndAtMajorityAlsoAfterAKill() throws IOException {
    String source =
        Files.readString(EXAMPLE)
            .replace(".blocking()", ".at(Consistency.majority(Duration.ofSeconds(20))).blocking()");
    Path program = Files.writeString(directory.resolve("Crawler.java"), source);
    try (var up = new UpProcess(directory, 3, "");
        var programs = new SubmittedPrograms(directory)) {
      assertThat(programs.run(0, "submit", EXAMPLE.toString(), "20000"))
          .contains("visited 20000 pages");

      var crawler = programs.start("submit", "--local", program.toString(), "5000");
      crawler.awaitLine(line -> line.startsWith("depth 9:"), "depth 9", UpProcess.TIMEOUT);
      up.injectFault("kill", up.nodes().getLast().name());

      assertThat(crawler.awaitExit(UpProcess.TIMEOUT)).as("%s", crawler.lines()).isZero();
      assertThat(crawler.lines()).contains("visited 5000 pages");
    }
  }
}
