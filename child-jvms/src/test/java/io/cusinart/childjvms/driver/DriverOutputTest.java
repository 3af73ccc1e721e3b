package io.cusinart.childjvms.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.childjvms.driver.DriverProtocol.Page;
import io.cusinart.core.code.ServiceReserve;
import io.cusinart.core.storage.datadir.DiskSpace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order, the limit and the recovery of a program's output. */
final class DriverOutputTest {

  private static final long SEED = 47;

  @TempDir Path directory;

  private long usableBytes = Long.MAX_VALUE;

  private DriverOutput open(long maxBytes) {
    return new DriverOutput(
        directory,
        maxBytes,
        new DriverDisk(
            ServiceReserve.DEFAULT, _ -> new DiskSpace(1L << 40, usableBytes, usableBytes)));
  }

  private static void append(DriverOutput output, boolean stderr, String text)
      throws InterruptedException {
    byte[] bytes = text.getBytes(UTF_8);
    output.append(stderr, bytes, bytes.length);
  }

  /** Returns the gaps and chunks up to the end; those of standard error begin with a mark. */
  private static List<String> readAll(DriverOutput output, long offset) throws Exception {
    var all = new ArrayList<String>();
    Page page = new Page(List.of(), offset, "", false);
    while (!page.end()) {
      page = output.read(page.next(), Duration.ZERO);
      Optional.of(page.gap()).filter(gap -> !gap.isEmpty()).ifPresent(all::add);
      page.chunks()
          .forEach(each -> all.add((each.stderr() ? "!" : "") + UTF_8.decode(each.bytes())));
    }
    return all;
  }

  @Test
  void aReaderContinuesAtItsOffset() throws Exception {
    DriverOutput output = open(1_000);
    append(output, false, "é");
    Page first = output.read(0, Duration.ZERO);
    append(output, true, "中");
    append(output, false, "z");
    output.close();

    assertThat(first.end()).isFalse();
    assertThat(readAll(output, first.next())).containsExactly("!中", "z");
    assertThat(readAll(output, 0)).containsExactly("é", "!中", "z");
  }

  @Test
  void outputBeyondTheLimitDisplacesTheOldest() throws Exception {
    DriverOutput output = open(40);
    for (int i = 0; i < 10; i++) {
      append(output, false, "line" + i);
    }
    output.close();

    List<String> read = readAll(output, 0);
    assertThat(read.getFirst()).contains("max-output-bytes 40");
    assertThat(read.stream().skip(1)).containsExactly("line6", "line7", "line8", "line9");
    assertThat(DriverDisk.list(directory)).hasSize(2);
  }

  @Test
  void aSlowReaderHoldsUpTheProgramAndMissesNothing() throws Exception {
    DriverOutput output = open(40);
    output.read(0, Duration.ZERO);
    List<String> lines = IntStream.range(0, 10).mapToObj(i -> "line" + i).toList();
    var program =
        new FutureTask<>(() -> {
          for (String line : lines) {
            append(output, false, line);
          }
          output.close();
          return true;
        });
    Thread writer = Thread.ofPlatform().daemon().start(program);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> program.isDone() || writer.getState() == Thread.State.TIMED_WAITING);

    assertThat(readAll(output, 0)).isEqualTo(lines);
    assertThat(program.get()).isTrue();
  }

  @Test
  void outputThatTheDiskCannotTakeIsReported() throws Exception {
    DriverOutput output = open(1_000);
    usableBytes = 0;
    append(output, false, "dropped");
    usableBytes = Long.MAX_VALUE;
    append(output, false, "kept");
    usableBytes = 0;
    append(output, false, "dropped at the end");
    output.close();

    assertThat(readAll(output, 0))
        .satisfiesExactly(
            notice -> assertThat(notice).contains("dropped output", "disk is full"),
            kept -> assertThat(kept).isEqualTo("kept"),
            gap -> assertThat(gap).contains("disk is full"));
  }

  @Test
  void outputBeyondTheRoomOfAllProgramsIsReported() throws Exception {
    DriverOutput output = open(1_000);
    output.allow(20);
    append(output, false, "kept");
    append(output, false, "dropped for lack of room");
    output.close();

    assertThat(output.bytes()).isLessThan(20);
    assertThat(readAll(output, 0))
        .satisfiesExactly(
            kept -> assertThat(kept).isEqualTo("kept"),
            gap -> assertThat(gap).contains("max-store-bytes"));
  }

  @Test
  void aTornLastFrameIsSkippedAfterARestart() throws Exception {
    append(open(1_000), false, "whole");
    Files.write(
        directory.resolve("output-0"), new byte[] {1, 0, 0, 0, 9, 'x'}, StandardOpenOption.APPEND);
    DriverOutput recovered = open(1_000);
    recovered.close();

    assertThat(readAll(recovered, 0)).containsExactly("whole");
  }

  @Test
  void readingRandomBytesAtRandomOffsetsEnds() throws Exception {
    var random = new Random(SEED);
    for (int run = 0; run < 200; run++) {
      byte[] bytes = new byte[1 + random.nextInt(200)];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) (random.nextInt(4) == 0 ? random.nextInt(-2, 9) : 0);
      }
      Files.write(directory.resolve("output-0"), bytes);
      DriverOutput output = open(1_000);
      output.close();
      assertThat(String.join("", readAll(output, random.nextInt(220))))
          .as("seed %s, run %s", SEED, run)
          .hasSizeLessThan(bytes.length);
    }
  }
}
