package io.cusinart.files.internal.objects;

import static io.cusinart.files.internal.directory.ChunkLocation.MAX_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.ObjectEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bytes and chunks that sequences of ranged writes cost, without a store. */
final class WritePlanTest {

  private List<ChunkLocation> chunks = new ArrayList<>();
  private long serial;
  private long storedBytes;

  private ChunkLocation newChunk(int length) {
    return new ChunkLocation(new ChunkId(1, ++serial, 1), length, List.of("a"));
  }

  private void put(long size) {
    for (long left = size; left > 0; left -= MAX_BYTES) {
      chunks.add(newChunk((int) Math.min(left, MAX_BYTES)));
    }
  }

  private void write(long offset, int length) {
    var stored = new HashMap<PlannedChunk, ChunkLocation>();
    chunks =
        new WritePlan(offset, length)
            .applyTo(chunks).stream()
                .map(each ->
                    each.findKept()
                        .orElseGet(
                            () -> stored.computeIfAbsent(each, _ -> newChunk(each.length()))))
                .toList();
    storedBytes += stored.keySet().stream().mapToLong(PlannedChunk::length).sum();
  }

  private long size() {
    return chunks.stream().mapToLong(ChunkLocation::length).sum();
  }

  @ParameterizedTest
  @CsvSource({"65536, 256", "65536, 4000", "4096, 4000", "100000, 1000", "9437184, 500"})
  void appendsCostAboutTheirBytesAndLeaveFewChunks(int length, int count) {
    for (long i = 0; i < count; i++) {
      write(i * length, length);

      assertThat(storedBytes).isLessThanOrEqualTo(3 * (i + 1) * length);
    }
    assertThat(size()).isEqualTo((long) count * length);
    assertThat(chunks).hasSizeLessThan((int) Math.sqrt(size() / 1_024.0));
  }

  /** Tasks finish in any order within the group that runs at the same time. */
  @ParameterizedTest
  @CsvSource({
    "524288, 32, 32, false",
    "524288, 1000, 1000, false",
    "500000, 1000, 64, false",
    "65536, 1000, 64, false",
    "524288, 1000, 1, true",
    "500000, 1000, 1000, true",
    "65536, 1000, 1, true"
  })
  void rangesCostAboutTheirBytes(int length, int count, int concurrent, boolean exists) {
    put(exists ? (long) length * count : 0);
    List<Long> order =
        LongStream.range(0, count).boxed().collect(Collectors.toCollection(ArrayList::new));
    var random = new Random(1);
    for (int i = 0; i < count; i += concurrent) {
      Collections.shuffle(order.subList(i, Math.min(count, i + concurrent)), random);
    }
    order.forEach(each -> write(each * length, length));

    assertThat(size()).isEqualTo((long) count * length);
    assertThat(storedBytes).isLessThan(3 * size());
  }

  @Test
  void anEditOfAHeaderLeavesASmallObjectInFewChunks() {
    put(200_000);
    write(4, 4);
    write(40, 4);

    assertThat(chunks).extracting(ChunkLocation::length).containsExactly(4, 4, 32, 4, 199_956);
  }

  @Test
  void anObjectOfLessThanAPageStaysOneChunk() {
    for (int i = 0; i < 100; i++) {
      write(i * 37 % 101, 3);

      assertThat(chunks).hasSize(1);
    }
  }

  @Test
  void theLargestObjectCanBeCreatedAndEdited() {
    long largest = (long) ObjectEntry.MAX_CHUNKS * MAX_BYTES;
    write(largest - 1, 1);
    write(5, 1);
    write(3L * MAX_BYTES - 1, 2);

    assertThat(size()).isEqualTo(largest);
    assertThat(chunks).hasSize(ObjectEntry.MAX_CHUNKS);
    assertThat(storedBytes).isEqualTo(5L * MAX_BYTES);
  }

  @Test
  void anEmptyWriteOnlyExtendsTheObject() {
    put(10_000);
    write(500, 0);
    assertThat(storedBytes).isZero();

    write(20_000, 0);
    assertThat(size()).isEqualTo(20_000);
  }
}
