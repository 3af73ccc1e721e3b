package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the three workers of a cluster of commit 634a59b8, which were killed with sets and maps of
 * several buckets, schemas of records, the count of a drained worker, and programs whose files have
 * checksums. The archive's {@code Stored.java} has written the data, and compares each element.
 * Never regenerate the archive.
 */
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StateCompatibilityIT {

  private static final String FINISHED = "Gated-a01208@b";
  private static final String FAILED = "Gated-48741f@b";
  private static final String RUNNING = "Gated-2d07e0@b";

  /** The sample's result has a time to live of one year. */
  private static final Instant RESULT_KEPT_UNTIL = Instant.parse("2027-12-01T00:00:00Z");

  private static Path directory;
  private static ReleasedCluster cluster;

  @BeforeAll
  static void startWorkers(@TempDir Path temporary) throws IOException {
    directory = temporary;
    cluster = new ReleasedCluster("cluster-634a59b8", directory);
    // The program that was running ends when it finds this file.
    Path gates = Files.createDirectory(directory.resolve("gates"));
    Files.createFile(gates.resolve("running"));
    cluster.startWorkers(worker -> worker.withEnvironment("SAMPLE_GATES", gates.toString()));
  }

  @AfterAll
  static void stopWorkers() {
    cluster.close();
  }

  private static List<String> submit(String source, String mode) throws IOException {
    Path file = Files.createDirectory(directory.resolve(mode)).resolve("Stored.java");
    Files.writeString(file, source);
    return cluster.runProcess(0, "submit", cluster.at(), "--local", file.toString(), mode);
  }

  /** Runs first, so that the schemas can come only from the disks. */
  @Test
  @Order(1)
  void programWithAddedReorderedAndWidenedComponentsReadsKeysAndValues() throws IOException {
    String edited =
        Files.readString(directory.resolve("Stored.java"))
            .replace(
                "record Sku(String shelf, int number) {}",
                """
                record Sku(String shelf, int number, String hall) {
                  Sku(String shelf, int number) { this(shelf, number, null); }
                }
                """)
            .replace(
                "record Stock(int count, String note) {}",
                """
                record Stock(String note, long count, Optional<String> unit) {
                  Stock(int count, String note) { this(note, count, Optional.empty()); }
                }
                """);

    assertThat(submit(edited, "edited"))
        .contains("= edited: 428 true true Stock[note=süd, count=7, unit=Optional.empty]");
  }

  @Test
  @Order(2)
  void releasedProgramFindsItsDataOnEachNodeAndContinuesToWrite() throws IOException {
    String time = "2026-10-25T02:30+01:00[Europe/Berlin]";
    String state =
        "pages 461 true true, small true, missed [], expiring 500, stock 428 true true, visits 40";

    List<String> lines = submit(Files.readString(directory.resolve("Stored.java")), "read");

    assertThat(lines)
        .contains("= client: " + state, "= a: " + state, "= b: " + state, "= c: " + state)
        .contains(
            "= names: [expiring, last, pages, small, stock, visits]",
            "= entity: true " + time,
            "= counts go on: 70",
            "= writes go on: 500 Optional.empty 1");
    if (Instant.now().isBefore(RESULT_KEPT_UNTIL)) {
      assertThat(lines).contains("= result: süd " + time);
    }
  }

  private static byte[] largeFile() {
    var bytes = new byte[2_200_000];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (i % 251);
    }
    return bytes;
  }

  @Test
  @Order(3)
  void fetchGetsTheNewAndTheChangedFilesOfAProgram() {
    cluster.runProcess(0, "fetch", cluster.at(), FINISHED, "--to", "finished");

    Path fetched = directory.resolve("finished");
    assertThat(fetched.resolve("in/changed.txt")).hasContent("first\nmore\n");
    assertThat(ReleasedFiles.resolve(fetched, "out/größe 1.txt")).hasContent("finished");
    assertThat(fetched.resolve("out/large")).binaryContent().isEqualTo(largeFile());
    assertThat(fetched.resolve("in/same.txt")).doesNotExist();
  }

  @Test
  @Order(4)
  void fetchRefusesAFileThatDiffersFromItsStoredChecksums() throws IOException {
    byte[] damaged = largeFile();
    damaged[1_500_000]++;
    Files.write(directory.resolve("b/drivers/programs/Gated-48741f/work/out/large"), damaged);

    assertThat(cluster.runProcess(1, "fetch", cluster.at(), FAILED, "--to", "failed"))
        .anyMatch(line -> line.contains("out/large"));
    assertThat(directory.resolve("failed/out/large")).doesNotExist();
  }

  /** The output shows the arguments, variable, property and file of the launch. */
  @Test
  @Order(5)
  void onlyTheProgramThatWasRunningHasAFurtherAttempt() {
    Map<String, String> expected =
        Map.of(FINISHED, "dev finished - -", FAILED, "dev failed 1 2", RUNNING, "dev finished 2 1");

    await()
        .atMost(ReleasedCluster.TIMEOUT)
        .untilAsserted(() -> assertThat(cluster.describePrograms()).isEqualTo(expected));
    assertThat(cluster.runProcess(0, "attach", cluster.at(), RUNNING))
        .contains("running|two words|süd|19 \"%\"|same");
  }
}
