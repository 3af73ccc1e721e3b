package io.cusinart.files;

import static io.cusinart.files.FilesCluster.assertContent;
import static io.cusinart.files.FilesCluster.await;
import static io.cusinart.files.FilesCluster.randomBytes;
import static io.cusinart.files.internal.directory.ChunkLocation.MAX_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.files.internal.repair.StoreStatus;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The space and the reads that operations cost on two nodes. No lease ends during a test. */
@Tag("cluster")
@Tag("slow")
final class StoreCostTest {

  private static final String B = "bucket";
  private static final int RANGE = 512 << 10;

  private final FilesCluster cluster;
  private final ObjectStore store;

  StoreCostTest(@TempDir Path directory) {
    cluster = new FilesCluster(directory, "lease = 1h").start("a", "b");
    store = cluster.store("a");
    store.createBucket(B);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static void runConcurrently(int count, int threads, IntConsumer action) {
    try (var pool = Executors.newFixedThreadPool(threads)) {
      IntStream.range(0, count)
          .mapToObj(i -> CompletableFuture.runAsync(() -> action.accept(i), pool))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private long diskBytes() {
    return cluster.chunks("a").stream().mapToLong(each -> each.toFile().length()).sum();
  }

  @Test
  void smallObjectsOfManyWritersTakeAboutFiveHundredBytesOfTheDirectory() throws IOException {
    runConcurrently(1_500, 300, i -> store.put(B, "many/" + i, new byte[1]));

    await(() -> assertThat(cluster.status("a").directoryBytes()).isLessThan(1_500 * 500));
    assertThat(store.list(B, "many/")).hasSize(1_500);
  }

  @Test
  void rangesFromTwoNodesCostAboutTheirBytesAndKeepTheSplits() throws IOException {
    byte[] content = randomBytes(40 * RANGE);
    List<ObjectStore> stores = List.of(store, cluster.store("b"));
    IntConsumer write =
        i ->
            stores
                .get(i % 2)
                .write(B, "k", (long) i * RANGE, ByteBuffer.wrap(content, i * RANGE, RANGE));
    runConcurrently(40, 40, write);

    assertContent(store, B, "k", content);
    assertThat(diskBytes()).isLessThan(3L * content.length);
    assertThat(store.splits(B, "k"))
        .extracting(Split::offset, Split::length)
        .containsExactly(tuple(0L, (long) MAX_BYTES), tuple((long) MAX_BYTES, 8L * RANGE));

    store.put(B, "k", new byte[content.length]);
    long before = diskBytes();
    runConcurrently(40, 40, write);

    assertContent(store, B, "k", content);
    assertThat(diskBytes() - before).isLessThan(5L * content.length);
  }

  @Test
  void appendsCostAboutTheirBytes() throws IOException {
    int piece = 64 << 10;
    byte[] content = randomBytes(100 * piece);
    for (int at = 0; at < content.length; at += piece) {
      store.write(B, "log", at, ByteBuffer.wrap(content, at, piece));
    }

    assertContent(store, B, "log", content);
    assertThat(diskBytes()).isLessThan(3L * content.length);
  }

  @Test
  void randomWritesAndSkipsMatchAnArray() throws IOException {
    var random = new Random(7);
    var model = new byte[0];
    for (int i = 0; i < 150; i++) {
      var bytes = new byte[random.nextInt(1 << random.nextInt(19))];
      random.nextBytes(bytes);
      int offset = random.nextInt(3) == 0 ? model.length : random.nextInt(model.length + 50_000);
      model = Arrays.copyOf(model, Math.max(model.length, offset + bytes.length));
      System.arraycopy(bytes, 0, model, offset, bytes.length);
      store.write(B, "file", offset, ByteBuffer.wrap(bytes));
    }
    assertContent(store, B, "file", model);
    byte[] whole = randomBytes(MAX_BYTES + RANGE);
    store.put(B, "whole", whole);
    try (Cusinart client = cluster.startClient()) {
      assertRandomSkips(ObjectStores.open(client).open(B, "file"), model, random);
      assertRandomSkips(ObjectStores.open(client).open(B, "whole"), whole, random);
    }
  }

  private static void assertRandomSkips(InputStream stream, byte[] expected, Random random)
      throws IOException {
    try (stream) {
      for (int at = 0; at < expected.length; ) {
        int wanted = random.nextInt(1 << random.nextInt(21));
        int count = Math.min(wanted, expected.length - at);
        if (random.nextBoolean()) {
          assertThat(stream.skip(wanted)).isEqualTo(count);
        } else {
          assertThat(ByteBuffer.wrap(stream.readNBytes(wanted)))
              .isEqualTo(ByteBuffer.wrap(expected, at, count));
        }
        at += count;
      }
      assertThat(stream.skip(Long.MAX_VALUE)).isZero();
      assertThat(stream.skip(-1)).isZero();
      assertThat(stream.read()).isEqualTo(-1);
    }
  }

  @Test
  void skippedBytesAreNotRead() throws IOException {
    byte[] content = randomBytes(MAX_BYTES + 10);
    store.put(B, "k", content);
    Files.delete(cluster.chunks("a").getFirst());
    Files.delete(cluster.chunks("b").getFirst());

    try (InputStream stream = store.open(B, "k")) {
      stream.skipNBytes(MAX_BYTES + 1);
      assertThat(stream.readAllBytes())
          .isEqualTo(Arrays.copyOfRange(content, MAX_BYTES + 1, content.length));
    }
    assertThatThrownBy(() -> assertContent(store, B, "k", content))
        .isInstanceOf(RuntimeFailure.Corrupt.class);
  }

  @Test
  void theStatusCountsTheBytesThatAwaitTheirLease() throws IOException {
    store.put(B, "replaced", new byte[300]);
    store.put(B, "replaced", new byte[5]);
    store.put(B, "deleted", new byte[40]);
    store.delete(B, "deleted");

    assertThat(cluster.status("b").nodes())
        .extracting(StoreStatus.NodeLine::leasedBytes)
        .containsExactly(340L, 340L);
  }
}
