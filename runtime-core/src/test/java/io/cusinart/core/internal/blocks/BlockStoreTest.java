package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.TaskId;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BlockStoreTest {

  private static final int KIB = 1_024;

  @TempDir private Path directory;

  private record Limits(long minBytes, long maxBytes, boolean isHeapShort)
      implements BlockStore.Limits {
    @Override
    public long maxIndexBytes() {
      return 48 * 100;
    }
  }

  private BlockStore store(long maxMemoryBytes, long maxDiskBytes, long minFreeBytes) {
    return store(new Limits(0, maxMemoryBytes, false), maxDiskBytes, minFreeBytes);
  }

  private BlockStore store(Limits limits, long maxDiskBytes, long minFreeBytes) {
    return new BlockStore(
        limits,
        new SpillFiles(Optional.of(directory), maxDiskBytes, minFreeBytes),
        _ -> {},
        _ -> {});
  }

  private static BlockKey key(int run) {
    return new BlockKey(new TaskId(1, run), 1, 0);
  }

  private static byte[] noise(int seed, int bytes) {
    byte[] noise = new byte[bytes];
    new Random(seed).nextBytes(noise);
    return noise;
  }

  private static void put(BlockStore store, int run, int bytes, StoredValue.Kind kind) {
    var value = new StoredValue(key(run), 1, kind);
    try {
      store.append(value, 0, new Payload(noise(run, bytes)), true);
      store.publish(value);
    } finally {
      store.unpin(value);
    }
  }

  @Test
  void aPinnedValueOutlivesItsReleaseAndItsFileDoesNot() {
    BlockStore store = store(KIB, 1 << 20, 0);
    put(store, 1, 10 * KIB, StoredValue.Kind.ORIGINAL);
    StoredValue pinned = requireNonNull(store.pin(key(1)));

    store.release(key(1).run());

    assertThat(store.read(pinned, 0, 0, 1).getFirst().bytes().bytes())
        .isEqualTo(noise(1, 10 * KIB));
    assertThat(directory).isNotEmptyDirectory();
    store.unpin(pinned);
    assertThat(directory).isEmptyDirectory();
    assertThat(store.memoryBytes() + store.diskBytes()).isZero();
  }

  @Test
  void theIndexOfTheChunksOnDiskIsLimited() {
    BlockStore store = store(0, 1 << 20, 0);
    for (int run = 0; run < 100; run++) {
      put(store, run, 1, StoredValue.Kind.ORIGINAL);
    }

    assertThatThrownBy(() -> put(store, 100, 1, StoredValue.Kind.ORIGINAL))
        .hasMessageContaining("an index of more than 100 blocks");
    store.release(key(0).run());
    put(store, 101, 1, StoredValue.Kind.ORIGINAL);
    assertThat(store.diskBytes()).isEqualTo(100);
  }

  /** Stores 10 KiB, and returns whether its ten elements of this size are then kept decoded. */
  private static boolean putDecoded(BlockStore store, int run, int elementBytes) {
    put(store, run, 10 * KIB, StoredValue.Kind.ORIGINAL);
    StoredValue value = requireNonNull(store.pin(key(run)));
    List<@Nullable Object> encoded = Collections.nCopies(10, "element");
    var part = new DecodedParts.Key(value.id, 0, "codec");
    Iterable<?> found = store.decoded().find(part, encoded, 10 * KIB, _ -> elementBytes);
    store.unpin(value);
    assertThat(found).hasSize(10);
    return found.getClass() != encoded.getClass();
  }

  @Test
  void decodedPartsTakeOnlyFreeRoomAndAreDroppedBeforeAnythingIsSpilled() {
    BlockStore store = store(100 * KIB, 1 << 20, 0);

    assertThat(putDecoded(store, 1, 3 * KIB)).isTrue();
    assertThat(putDecoded(store, 2, 6 * KIB)).as("larger than expected").isFalse();
    assertThat(store.memoryBytes()).isBetween(50L * KIB, 51L * KIB);
    put(store, 3, 60 * KIB, StoredValue.Kind.ORIGINAL);
    assertThat(store.decoded().bytes() + store.diskBytes()).isZero();
  }

  @Test
  void aDecodedPartIsDeletedWithItsValue() {
    BlockStore store = store(100 * KIB, 0, 0);
    assertThat(putDecoded(store, 1, KIB)).isTrue();

    store.release(key(1).run());

    assertThat(store.memoryBytes()).isZero();
  }

  @Test
  void aFullDiskDropsCopiesBeforeAProducerFails() {
    BlockStore store = store(KIB, 25 * KIB, 0);
    put(store, 1, 10 * KIB, StoredValue.Kind.COPY);
    put(store, 2, 10 * KIB, StoredValue.Kind.ORIGINAL);

    put(store, 3, 10 * KIB, StoredValue.Kind.ORIGINAL);

    assertThatThrownBy(() -> put(store, 4, 10 * KIB, StoredValue.Kind.ORIGINAL))
        .hasMessageContaining(BlockSettings.MAX_DISK);
    assertThat(store.runs()).containsExactlyInAnyOrder(key(2).run(), key(3).run());
  }

  @Test
  void theFreeSpaceOfTheDiskIsKept() {
    BlockStore store = store(KIB, 1 << 20, Long.MAX_VALUE / 2);

    assertThatThrownBy(() -> put(store, 1, 10 * KIB, StoredValue.Kind.ORIGINAL))
        .hasMessageContaining("must stay free");
    assertThat(store.memoryBytes()).isZero();
  }

  @Test
  void aShortHeapSpillsAsFarAsTheDiskHasRoomAndFailsNothing() {
    BlockStore store = store(new Limits(KIB, 100 * KIB, true), 15 * KIB, 0);

    put(store, 1, 10 * KIB, StoredValue.Kind.ORIGINAL);
    assertThat(store.memoryBytes()).isZero();
    put(store, 2, 10 * KIB, StoredValue.Kind.ORIGINAL);
    assertThat(store.diskBytes()).isEqualTo(10 * KIB);
    assertThat(store.runs()).hasSize(2);
  }

  @Test
  void resultsGetWhatStoredDataLeavesOfTheBudget() {
    var unset = new BlockSettings(0, 0);

    assertThat(unset.memoryBytesBeside(3_200, 1_760, 0)).isEqualTo(800);
    assertThat(unset.memoryBytesBeside(3_200, 1_760, 1_500)).isEqualTo(260);
    assertThat(unset.memoryBytesBeside(3_200, 1_760, 2_000)).isEqualTo(100);
    assertThat(new BlockSettings(2_000, 0).memoryBytesBeside(3_200, 1_760, 0)).isEqualTo(2_000);
    assertThat(new BlockSettings(2_000, 0).memoryBytesBeside(3_200, 1_760, 500)).isEqualTo(1_500);
    assertThat(new BlockSettings(10, 0).memoryBytesBeside(3_200, 1_760, 2_000)).isEqualTo(10);
  }

  @Test
  void onlyTheSizesOfPartsWithHashedCollectionsAreCompared() {
    var codec =
        UserObjectCodec.create(
            NodeSettings.defaults().kernel().serialization(), getClass().getClassLoader());
    Function<Object, ResultSummary> summarize =
        value -> {
          Payload bytes = codec.pack(List.of(value));
          return new ResultSummary(
              1,
              true,
              new long[] {bytes.size()},
              new int[] {SpillFiles.checksumOf(bytes)},
              new boolean[] {bytes.captures().unordered()},
              null,
              false);
        };

    assertThat(summarize.apply(Set.of(1, 2, 3)).matches(summarize.apply(Set.of(1, 2, 4)))).isTrue();
    assertThat(summarize.apply(Set.of(1, 2, 3)).matches(summarize.apply(Set.of(1, 2, 3, 4))))
        .isFalse();
    assertThat(summarize.apply(List.of(1, 2, 3)).matches(summarize.apply(List.of(1, 3, 2))))
        .isFalse();
  }

  @Test
  void aDiskBelowItsReserveIsAProblemBeforeAnyWrite() {
    var files = new SpillFiles(Optional.of(directory), 1, Long.MAX_VALUE);

    assertThat(files.findProblem(0).orElseThrow()).contains("must stay free");
  }

  @Test
  void aFailedWriteIsAProblemForALimitedTime() {
    var files = new SpillFiles(Optional.of(directory), 1, 0);
    var value = new StoredValue(key(1), 1, StoredValue.Kind.ORIGINAL);
    long before = System.nanoTime();

    assertThatThrownBy(() -> files.append(value, List.of(), 0, 2)).isInstanceOf(IOException.class);

    assertThat(files.findProblem(before)).contains("they would take more than 1 bytes there");
    assertThat(files.findProblem(System.nanoTime() + SpillFiles.FAILURE_LASTS.toNanos())).isEmpty();
  }
}
