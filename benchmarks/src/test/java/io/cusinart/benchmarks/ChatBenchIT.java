package io.cusinart.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A very short run, which proves that everything is measured. Its figures mean nothing. */
@Timeout(120)
final class ChatBenchIT {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir Path directory;

  @Test
  @Tag("long")
  void chatBenchmarkMeasuresTheChatServerAndTheBaseline() throws IOException {
    List<String> args =
        List.of(
            "chat",
            "--only=cusinart,bare",
            "--rounds=1",
            "--seconds=0.2",
            "--clients=10",
            "--idle=20",
            "--jvm-arg=-XX:TieredStopAtLevel=1",
            "--results=" + directory);
    int status =
        Main.run(
            args.toArray(String[]::new), new PrintWriter(out, true), new PrintWriter(err, true));

    assertThat(status).as("status; %s%n%s", err, out).isZero();
    try (Stream<Path> written = Files.list(directory)) {
      assertThat(written)
          .singleElement()
          .satisfies(file ->
              assertThat(Files.readString(file))
                  .containsPattern(
                      "room: 64 lines in flight \\| lines/s \\| [1-9].* \\| [1-9].* \\|")
                  .containsPattern("crowd: server resident \\| MB \\| [1-9].* \\| [1-9].* \\|"));
    }
    assertThat(childrenLeft()).isZero();
  }

  private static long childrenLeft() {
    return ProcessHandle.current().children().filter(ProcessHandle::isAlive).count();
  }
}
