package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code Invoices.java} on a cluster of {@code up} with several values of -D and --env. */
@Tag("slow")
final class PassedValuesIT {

  private final Path directory;
  private final Path program;

  PassedValuesIT(@TempDir Path directory) throws IOException {
    this.directory = directory;
    this.program = directory.resolve("Invoices.java");
    try (InputStream in = getClass().getResourceAsStream("/environment/Invoices.java")) {
      Files.copy(Objects.requireNonNull(in), program);
    }
  }

  private JavaCommand submit(int vat, String region, String... arguments) {
    Stream<String> options =
        Stream.of("submit", "--dir", "" + directory, "-Dshop.vat=" + vat, "--env", "SHOP_REGION");
    return JavaCommand.of(Main.class)
        .quickJvm()
        .withAotCache()
        .withEnvironment("SHOP_REGION", region)
        .withArgs(Stream.concat(options, Stream.of(arguments)).toList());
  }

  private static List<String> linesOf(JavaProcess process) {
    assertThat(process.awaitExit(UpProcess.TIMEOUT)).as("%s", process.lines()).isZero();
    return process.lines();
  }

  @Test
  void propertyOfTheJdkTakesEffectInAChildAndIsRefusedInAWorker() throws IOException {
    Path source =
        Files.writeString(
            directory.resolve("Zones.java"),
            """
            import io.cusinart.api.*;

            void main() {
              DistributedComputation<Integer, String> reading = (_, _) ->
                  ZoneId.systemDefault() + " %.1f ".formatted(1.5)
                      + System.class.getMethod("getProperty", String.class).invoke(null, "shop.vat") + " "
                      + System.class.getMethod("getenv", String.class).invoke(null, "SHOP_REGION") + " "
                      + System.getProperty("pekko.loglevel");
              try (var cluster = io.cusinart.core.Cusinart.connect()) {
                IO.println(cluster.engine().submit(DistributedComputation.isolated(reading), 0).join());
                try {
                  cluster.engine().mapAll(reading, List.of(1, 2, 3));
                } catch (RuntimeException refused) {
                  IO.println(refused.getMessage());
                }
              }
            }
            """);
    try (var _ =
            new UpProcess(
                directory,
                1,
                "",
                "--no-dashboard",
                "--jvm-option=-Duser.timezone=UTC",
                "--jvm-option=-Duser.language=en",
                "--jvm-option=-Duser.language.format=en");
        var group = ProcessGroup.open()) {
      JavaCommand command =
          submit(
              19,
              "eu",
              "-Duser.timezone=Asia/Tokyo",
              "-Duser.language=de",
              "-Dpekko.loglevel=ERROR",
              "" + source);

      assertThat(linesOf(group.start(command)))
          .contains("Asia/Tokyo 1,5 19 eu ERROR")
          .anyMatch(line -> line.contains("-Duser.language cannot take effect in a worker"));
    }
  }

  @Test
  @Tag("long")
  void everyKindOfTaskSeesTheValuesOfItsOwnProgram() throws IOException {
    Path resume = directory.resolve("resume");
    try (var _ =
            new UpProcess(
                directory,
                1,
                "",
                "--no-dashboard",
                "--jvm-option=-Duser.timezone=Asia/Tokyo",
                "--jvm-option=-Duser.language=de");
        var group = ProcessGroup.open()) {
      JavaProcess first = group.start(submit(19, "first-region", "" + program, "" + resume));
      first.awaitLine(line -> line.contains("-region"), "its values", UpProcess.TIMEOUT);

      assertThat(linesOf(group.start(submit(7, "second-region", "--in-cluster", "" + program))))
          .contains("all see 7 second-region");
      Files.createFile(resume);
      assertThat(linesOf(first))
          .containsSubsequence(
              "task in Asia/Tokyo 1,5",
              "child in Asia/Tokyo 1,5",
              "all see 19 first-region",
              "all see 19 first-region");
    }

    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
            .as("%s", file)
            .doesNotContain("first-region");
      }
    }
  }
}
