package io.cusinart.files;

import static io.cusinart.files.FilesCluster.assertContent;
import static io.cusinart.files.FilesCluster.await;
import static io.cusinart.files.FilesCluster.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;

/** Nodes in this JVM that lose, damage and hand over their copies. */
@Tag("cluster")
@Tag("slow")
final class RepairTest {

  private static final String B = "bucket";
  private static final byte[] CONTENT = randomBytes(600_000);

  private final Path directory;

  RepairTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private static void flip(Path file, int position) throws IOException {
    try (var open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(position);
      int old = open.read();
      open.seek(position);
      open.write(old ^ 1);
    }
  }

  private static void fill(ObjectStore store) {
    store.createBucket(B);
    List.of("0", "1", "2", "3").forEach(key -> store.put(B, key, CONTENT));
  }

  private static void awaitCopies(FilesCluster cluster, String... nodes) {
    await(() -> {
      assertThat(cluster.status(nodes[0]).findProblem()).isEmpty();
      for (String each : nodes) {
        assertThat(cluster.chunks(each))
            .hasSize(4)
            .noneMatch(it -> it.toString().endsWith(".repair"));
      }
    });
  }

  @Test
  void aStoreGrowsToThreeNodesRefillsAnEmptiedDiskAndShrinksToOne() throws IOException {
    try (var cluster = new FilesCluster(directory, "").start("a")) {
      fill(cluster.store("a"));
      awaitCopies(cluster.start("b", "c"), "a", "b", "c");
      await(() -> assertThat(cluster.votersOf("a")).containsOnly(3));

      cluster.stop("c");
      await(() -> assertThat(cluster.status("a").missingCopies()).isEqualTo(4));
      for (Path each : cluster.chunks("c")) {
        Files.delete(each);
      }
      awaitCopies(cluster.start("c"), "a", "b", "c");

      // Nobody has noticed this damage, so the last drain must.
      flip(cluster.chunks("c").getFirst(), 300_000);
      cluster.drain("a");
      cluster.drain("b");

      awaitCopies(cluster, "c");
      assertContent(cluster.store("c"), B, "0", CONTENT);
      assertThat(cluster.store("c").put(B, "later", CONTENT).size()).isEqualTo(CONTENT.length);
    }
  }

  @Test
  void theScrubRepairsWhatHasACopyAndNamesWhatIsLost() throws IOException {
    try (var cluster = new FilesCluster(directory, "scrub-interval = 1s").start("a", "b");
        var s3 = cluster.s3("a")) {
      fill(cluster.store("a"));
      List<Path> a = cluster.chunks("a");
      List<Path> b = cluster.chunks("b");
      byte[] good = Files.readAllBytes(a.get(3));
      // The scrub could repair one copy between two changes, so it must find no source meanwhile.
      cluster.stop("b");
      for (List<Path> each : List.of(a, b)) {
        flip(each.get(0), 2_000);
        flip(each.get(1), 500_000);
      }
      flip(a.get(2), 2_000);
      flip(b.get(2), 500_000);
      flip(a.get(3), 500_000);
      cluster.start("b");

      await(
          () -> assertThat(cluster.status("a").lostKeys()).containsExactly("bucket/0", "bucket/1"));
      await(() -> assertThat(Arrays.equals(Files.readAllBytes(a.get(3)), good)).isTrue());
      await(() -> assertThat(Files.mismatch(a.get(2), b.get(2))).isEqualTo(-1));
      assertContent(cluster.store("b"), B, "2", CONTENT);
      assertThatThrownBy(() -> assertContent(cluster.store("b"), B, "1", CONTENT))
          .isInstanceOf(RuntimeFailure.Corrupt.class);
      assertThatThrownBy(() -> s3.getObjectAsBytes(each -> each.bucket(B).key("0")))
          .hasMessageContaining("is lost");
      assertThatThrownBy(() -> s3.getObjectAsBytes(each -> each.bucket(B).key("1")))
          .hasCauseInstanceOf(IOException.class);

      List.of("0", "1").forEach(key -> cluster.store("a").delete(B, key));
      await(() -> assertThat(cluster.status("a").findProblem()).isEmpty());
    }
  }

  @Test
  @Tag("long")
  void aDeadNodeIsReplacedAndDropsItsCopiesWhenItReturns() throws IOException {
    try (var cluster = new FilesCluster(directory, "replace-after = 1s").start("a", "b", "c")) {
      fill(cluster.store("a"));
      await(() -> assertThat(cluster.votersOf("a")).containsOnly(3));
      cluster.start("d").stop("a");

      awaitCopies(cluster, "b", "c", "d");
      cluster.start("a");

      await(() -> assertThat(cluster.chunks("a")).isEmpty());
      assertContent(cluster.store("a"), B, "0", CONTENT);
    }
  }

  @Test
  @Tag("long")
  void withoutAMajorityWritesFailAndNothingIsDeleted() throws IOException {
    try (var cluster =
            new FilesCluster(directory, "timeout = 4s, scrub-interval = 1s").start("a", "b", "c");
        var s3 = cluster.s3("a")) {
      fill(cluster.store("a"));
      await(() -> assertThat(cluster.votersOf("a")).containsOnly(3));
      cluster.stop("b");
      cluster.stop("c");

      assertThatThrownBy(() ->
              s3.putObject(each -> each.bucket(B).key("k").ifNoneMatch("*"), RequestBody.empty()))
          .hasMessageContaining("Status Code: 503");
      assertThat(cluster.chunks("a")).hasSize(4);
    }
  }

  @Test
  @Tag("long")
  void aWriteWhoseAllocationIsUnansweredMayBeRepeated() throws IOException {
    try (var cluster = new FilesCluster(directory, "timeout = 4s").start("a", "b", "c")) {
      List<ObjectStore> stores = Stream.of("a", "b", "c").map(cluster::store).toList();
      stores.forEach(each -> each.createBucket(B));
      await(() -> assertThat(cluster.votersOf("a")).containsOnly(3));
      cluster.stop("b");
      cluster.stop("c");

      assertThatThrownBy(() -> stores.getFirst().put(B, "k", CONTENT))
          .isInstanceOf(RuntimeFailure.Unavailable.class);
    }
  }

  @Test
  void anEmptyDirectoryKeepsAndReportsTheChunksOfAnother() throws IOException {
    try (var cluster = new FilesCluster(directory, "scrub-interval = 1s").start("old")) {
      fill(cluster.store("old"));
      cluster.stop("old");
      cluster.start("new");
      for (Path each : cluster.chunks("old")) {
        Path target = cluster.data("new").resolve(cluster.data("old").relativize(each));
        Files.createDirectories(target.getParent());
        Files.move(each, target);
      }
      fill(cluster.store("new"));

      await(() -> assertThat(cluster.status("new").nodes().getFirst().foreignFiles()).isEqualTo(4));
      assertThat(cluster.chunks("new")).hasSize(8);
    }
  }

  @Test
  void aFullDirectoryRefusesWritesUntilObjectsAreDeleted() {
    try (var cluster = new FilesCluster(directory, "max-directory = 1500 B").start("a");
        var s3 = cluster.s3("a")) {
      ObjectStore store = cluster.store("a");
      store.createBucket(B);
      store.put(B, "k".repeat(1_024), new byte[0]);
      Runnable put = () -> s3.putObject(each -> each.bucket(B).key("k"), RequestBody.empty());

      await(() -> assertThatThrownBy(put::run).hasMessageContainingAll("507", "-Xmx"));
      store.delete(B, "k".repeat(1_024));
      await(put::run);
    }
  }

  @Test
  void nodesWithoutConfiguredKeysAgreeOnAPairThatOnlyTheOwnerCanRead() throws IOException {
    try (var cluster =
        new FilesCluster(directory, "access-key = \"\", secret-key = \"\"").start("a", "b")) {
      Path first = cluster.data("a").resolve(FilesPlugin.CREDENTIALS_FILE);

      await(() ->
          assertThat(cluster.data("b").resolve(FilesPlugin.CREDENTIALS_FILE))
              .hasSameTextualContentAs(first));
      assertThat(first).content().contains("AWS_SECRET_ACCESS_KEY=");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(first)))
          .isEqualTo("rw-------");
    }
  }
}
