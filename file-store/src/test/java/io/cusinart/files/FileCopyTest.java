package io.cusinart.files;

import static io.cusinart.files.FilesCluster.assertContent;
import static io.cusinart.files.FilesCluster.randomBytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.files.internal.copy.CopyProgress;
import io.cusinart.files.internal.copy.CopyProgress.Counts;
import io.cusinart.files.internal.copy.Downloads;
import io.cusinart.files.internal.copy.StorePath;
import io.cusinart.files.internal.copy.TransferPool;
import io.cusinart.files.internal.copy.Uploads;
import io.cusinart.files.internal.directory.ETags;
import io.cusinart.files.internal.objects.ClusterObjectStore;
import io.cusinart.files.internal.objects.ResumableUpload;
import io.cusinart.files.internal.text.NeighbourSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Copies between local files and a store of one node. */
@Tag("cluster")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FileCopyTest {

  private static final int MIB = 1 << 20;

  private final Path data;
  private final FilesCluster cluster;
  private final ObjectStore store;
  private final List<String> notices = new CopyOnWriteArrayList<>();

  FileCopyTest() throws IOException {
    data = TemporaryDirectory.create();
    cluster = new FilesCluster(data, "").start("a");
    store = cluster.store("a");
  }

  @BeforeEach
  void forgetNotices() {
    notices.clear();
  }

  @AfterAll
  void stop() {
    cluster.close();
    TemporaryDirectory.delete(data);
  }

  private Counts upload(Path source, String target) {
    var progress = new CopyProgress(notices::add);
    new Uploads(source, StorePath.parse(target)).run(store, new TransferPool(progress, _ -> {}));
    return progress.counts();
  }

  private Counts download(String source, Path target) {
    var progress = new CopyProgress(notices::add);
    new Downloads(StorePath.parse(source), target, false)
        .run(store, new TransferPool(progress, _ -> {}));
    return progress.counts();
  }

  private long uploadAndDelete(Path source, String target) {
    var progress = new CopyProgress(notices::add);
    new Uploads(source, StorePath.parse(target), true)
        .run(store, new TransferPool(progress, _ -> {}));
    return progress.deleted();
  }

  private long downloadAndDelete(String source, Path target) {
    var progress = new CopyProgress(notices::add);
    new Downloads(StorePath.parse(source), target, false, true)
        .run(store, new TransferPool(progress, _ -> {}));
    return progress.deleted();
  }

  /** Stores objects that contain their keys. */
  private void putAll(String bucket, String... keys) {
    store.createBucket(bucket);
    Stream.of(keys).forEach(key -> store.put(bucket, key, key.getBytes(UTF_8)));
  }

  private static void writeAll(Path folder, String... paths) throws IOException {
    for (String each : paths) {
      Files.createDirectories(folder.resolve(each).getParent());
      Files.writeString(folder.resolve(each), "local");
    }
  }

  private List<String> keysOf(String bucket) {
    return store.list(bucket, "").stream().map(ObjectInfo::key).toList();
  }

  private static List<String> filesOf(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile)
          .map(each -> folder.relativize(each).toString().replace('\\', '/'))
          .toList();
    }
  }

  /** Changes a file in a way that neither its size nor its time shows. */
  private static void editSecretly(Path file, String text) throws IOException {
    FileTime time = Files.getLastModifiedTime(file);
    Files.setLastModifiedTime(Files.writeString(file, text), time);
  }

  @Test
  void onlyChangedFilesAreCopiedAgainInBothDirections(@TempDir Path in, @TempDir Path out)
      throws IOException {
    Files.writeString(Files.createDirectories(in.resolve("a b/c")).resolve("deep"), "one");
    Files.createFile(in.resolve("empty"));
    Files.write(in.resolve("large"), randomBytes(2 * MIB));

    assertThat(upload(in, "store:both/x").copied()).isEqualTo(3);
    assertThat(notices).containsExactly("created the bucket both");
    assertThat(keysOf("both")).containsExactly("x/a b/c/deep", "x/empty", "x/large");
    store.put("both", "xylophone", new byte[1]);
    store.put("both", "x/marker/", new byte[0]);
    assertThat(download("store:both/x", out).copiedBytes()).isEqualTo(2 * MIB + 3);
    assertThat(filesOf(out)).containsExactlyInAnyOrderElementsOf(filesOf(in));
    assertThat(Files.mismatch(in.resolve("large"), out.resolve("large"))).isEqualTo(-1);

    editSecretly(in.resolve("a b/c/deep"), "two");
    var oneCopied = new Counts(3, 2 * MIB + 3, 1, 2, 0, 3, 2 * MIB);
    assertThat(upload(in, "store:both/x/")).isEqualTo(oneCopied);
    assertThat(download("store:both/x/", out)).isEqualTo(oneCopied);
    editSecretly(out.resolve("a b/c/deep"), "six");
    assertThat(download("store:both/x", out)).isEqualTo(oneCopied);
    assertThat(out.resolve("a b/c/deep")).hasContent("two");
  }

  @Test
  void tinyFilesShareAllocationsAndABadOneFailsAlone(@TempDir Path in, @TempDir Path out)
      throws IOException {
    for (int i = 0; i < 200; i++) {
      Files.write(in.resolve("f" + i), randomBytes(i));
    }
    Path longKey = in.resolve("x".repeat(250)).resolve("y".repeat(250));
    Files.write(Files.createDirectories(longKey).resolve("z".repeat(100)), new byte[1]);
    String target = "store:tiny/" + "p".repeat(500);
    Set<Path> before = Set.copyOf(cluster.chunks("a"));

    assertThat(upload(in, target)).isEqualTo(new Counts(201, 19_901, 200, 0, 1, 19_900, 0));
    assertThat(notices).last().asString().contains("zzz", "was not copied");
    // The name of a chunk ends with the nonce of its allocation.
    assertThat(
            cluster.chunks("a").stream()
                .filter(each -> !before.contains(each))
                .map(each -> each.toString().replaceAll(".*-", ""))
                .distinct())
        .hasSizeLessThanOrEqualTo(3);
    assertThat(download(target, out).copied()).isEqualTo(200);
    for (int i = 0; i < 200; i++) {
      assertThat(out.resolve("f" + i)).hasSameBinaryContentAs(in.resolve("f" + i));
    }
  }

  @Test
  void neighboursAreReadInAnyOrderAndOnlyInTheirListedVersions() throws IOException {
    putAll("near", "a", "b", "c", "d", "e", "f", "g");
    List<Split> splits = store.splits("near", "");
    store.put("near", "c", new byte[1]);
    store.delete("near", "f");

    for (List<Split> order : List.of(splits, splits.reversed())) {
      var opener = NeighbourSource.openerOf(store, 3);
      for (Split each : order) {
        if (Set.of("c", "f").contains(each.key())) {
          assertThatThrownBy(() -> opener.apply(each)).isInstanceOf(RuntimeFailure.Invalid.class);
        } else {
          try (InputStream content = opener.apply(each)) {
            assertThat(content).hasContent(each.key());
          }
        }
      }
    }
  }

  @Test
  void oneFileGetsTheTargetsNameUnlessThatIsAFolder(@TempDir Path local) throws IOException {
    Path file = Files.writeString(local.resolve("a.csv"), "text");
    for (String target : List.of("one", "one/b.csv", "one/new/", "one/new")) {
      upload(file, "store:" + target);
    }
    Path out = local.resolve("out");
    download("store:one/a.csv", out.resolve("renamed"));
    download("store:one/b.csv", out);

    assertThat(keysOf("one")).containsExactly("a.csv", "b.csv", "new/a.csv");
    assertThat(filesOf(out)).containsExactlyInAnyOrder("renamed", "b.csv");
  }

  @Test
  void anUploadKeepsTheStoredPartsThatStillMatch(@TempDir Path local) throws IOException {
    Path file = local.resolve("large");
    try (var zeros = new RandomAccessFile(file.toFile(), "rw")) {
      zeros.setLength(64 * MIB + 2);
    }
    store.createBucket("parts");
    var interrupted = new ResumableUpload((ClusterObjectStore) store, "parts", "large");
    interrupted.write(0, out -> out.write(new byte[64 * MIB]));
    interrupted.write(1, out -> out.write(new byte[] {1, 2}));
    assertThat(keysOf("parts")).isEmpty();

    assertThat(upload(local, "store:parts").copiedBytes()).isEqualTo(2);
    assertContent(store, "parts", "large", new byte[64 * MIB + 2]);
    assertThat(upload(local, "store:parts").unchanged()).isOne();
    assertThat(download("store:parts", local).unchanged()).isOne();
  }

  private static Path partialFile(Path folder, String name, String etag) {
    List<String> hashes =
        Stream.of(name, etag)
            .map(each -> ETags.digest("MD5").digest(each.getBytes(UTF_8)))
            .map(each -> HexFormat.of().formatHex(each, 0, 8))
            .toList();
    return folder.resolve(".cusinart-" + String.join("-", hashes) + ".part");
  }

  @Test
  void aDownloadContinuesOnlyThePartialFileOfTheSameContent(@TempDir Path out) throws IOException {
    byte[] content = randomBytes(17 * MIB);
    store.createBucket("partial");
    String etag = store.put("partial", "large", content).etag();
    // A power failure may leave zeros behind the bytes that were forced to disk.
    byte[] written = Arrays.copyOf(Arrays.copyOf(content, 16 * MIB), 16 * MIB + 9);
    Files.write(partialFile(out, "large", etag), written);
    Files.write(partialFile(out, "large", "earlier"), new byte[1]);
    Path foreign = Files.write(partialFile(out, "another", etag), new byte[1]);

    assertThat(download("store:partial", out).copiedBytes()).isEqualTo(MIB);
    assertThat(Arrays.mismatch(Files.readAllBytes(out.resolve("large")), content)).isEqualTo(-1);
    assertThat(filesOf(out)).containsExactlyInAnyOrder("large", out.relativize(foreign).toString());
    assertThat(upload(out, "store:partial").files()).isOne();
  }

  @Test
  void keysThatCannotBeFilesAreReportedAndTheOthersAreCopied(@TempDir Path local)
      throws IOException {
    store.createBucket("odd");
    String tooLong = "x".repeat(256);
    for (String key :
        List.of("../up", "/root", "a//b", "both", "both/ok", "nul\0", tooLong, "dir", "file/x")) {
      store.put("odd", key, new byte[1]);
    }
    Path out = local.resolve("out");
    Files.createDirectories(out.resolve("dir"));
    Files.createFile(out.resolve("file"));

    assertThat(download("store:odd", out).failed()).isEqualTo(8);
    assertThat(filesOf(local)).containsExactlyInAnyOrder("out/both/ok", "out/file");
    assertThat(String.join("\n", notices))
        .contains(
            "[store:odd/../up] was not copied: its key has an empty part, . or ..",
            "[store:odd/both] was not copied: its key is also the folder",
            tooLong + "] was not copied: its key is not a valid file name",
            "dir] is a folder",
            "file] is not a folder");
    assertThat(download("store:odd/../up", local.resolve("up")).copied()).isOne();
    assertThat(download("store:odd/both", local.resolve("both")).copied()).isOne();
    assertThat(notices.getLast()).contains("both an object and a folder");
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void linksAreFollowedUnlessTheyAreBrokenOrCircular(@TempDir Path in, @TempDir Path elsewhere)
      throws IOException {
    Files.createSymbolicLink(in.resolve("file"), Files.writeString(elsewhere.resolve("a"), "text"));
    Files.createSymbolicLink(in.resolve("folder"), elsewhere);
    Files.createSymbolicLink(in.resolve("broken"), in.resolve("absent"));
    Files.createSymbolicLink(in.resolve("loop"), in);

    assertThat(upload(in, "store:links").failed()).isEqualTo(2);
    assertThat(keysOf("links")).containsExactly("file", "folder/a");
    assertThat(String.join("\n", notices)).contains("link to nothing", "link to a folder above");
  }

  @Test
  void objectsThatOnlyTheStoreHasAreNamedOrDeleted(@TempDir Path in) throws IOException {
    putAll("stale", "in", "in/old/may", "in2/may");
    store.put("stale", "in/marker/", new byte[0]);
    writeAll(in, "june");

    upload(in.resolve("june"), "store:stale/in/");
    upload(in, "store:stale/in");
    assertThat(notices).singleElement().asString().contains("1 file", "[old/may]", "--delete");
    assertThat(uploadAndDelete(in, "store:stale/in")).isOne();
    assertThat(keysOf("stale")).containsExactly("in", "in/june", "in/marker/", "in2/may");
  }

  @Test
  void filesThatOnlyTheLocalFolderHasAreNamedOrDeleted(@TempDir Path local) throws IOException {
    putAll("fewer", "part-0");
    writeAll(local, "out/part-0", "out/part-1", "out/old/part-2", "out2/part-1");
    Path out = local.resolve("out");

    download("store:fewer/part-0", out);
    download("store:fewer", out);
    assertThat(notices).singleElement().asString().contains("2 files", "part-1", "--delete");
    assertThat(downloadAndDelete("store:fewer", out)).isEqualTo(2);
    assertThat(filesOf(local)).containsExactlyInAnyOrder("out/part-0", "out2/part-1");
    assertThat(out.resolve("old")).doesNotExist();
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void nothingIsDeletedAfterAProblemOrForAWrongSource(@TempDir Path local) throws IOException {
    putAll("careful", "a/remote", "a/folder");
    writeAll(local, "own");
    Path empty = Files.createDirectory(local.resolve("folder"));
    Files.createSymbolicLink(local.resolve("broken"), Path.of("absent"));

    assertThatThrownBy(() -> downloadAndDelete("store:careful/b", local))
        .hasMessageContaining("neither an object nor a folder");
    assertThatThrownBy(() -> downloadAndDelete("store:careful/a/remote", local))
        .hasMessageContaining("--delete needs a folder");
    assertThatThrownBy(() -> uploadAndDelete(empty, "store:careful"))
        .hasMessageContaining("has no files");
    assertThatThrownBy(() -> uploadAndDelete(local.resolve("own"), "store:careful"))
        .hasMessageContaining("--delete needs a folder");
    uploadAndDelete(local, "store:careful");
    downloadAndDelete("store:careful/a", local);

    assertThat(notices).filteredOn(each -> each.contains("nothing was deleted")).hasSize(2);
    assertThat(keysOf("careful")).containsExactly("a/folder", "a/remote", "own");
    assertThat(filesOf(local)).containsExactlyInAnyOrder("own", "remote");
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void nothingBehindALinkIsDeleted(@TempDir Path out, @TempDir Path elsewhere) throws IOException {
    putAll("behind", "used/new", "latest");
    writeAll(elsewhere, "used/own", "unused/own");
    writeAll(out, "real");
    Files.createSymbolicLink(out.resolve("latest"), Path.of("real"));
    for (String name : List.of("used", "unused")) {
      Files.createSymbolicLink(out.resolve(name), elsewhere.resolve(name));
    }

    assertThat(downloadAndDelete("store:behind", out)).isOne();
    assertThat(out.toFile().list()).containsExactlyInAnyOrder("latest", "real", "used");
    assertThat(filesOf(elsewhere)).containsExactlyInAnyOrder("used/new", "used/own", "unused/own");
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void furtherLinksToACopiedFileAreNamedAndKept(@TempDir Path out) throws IOException {
    putAll("aliases", "part");
    download("store:aliases", out);
    Files.createLink(out.resolve("hard"), out.resolve("part"));
    Files.createSymbolicLink(out.resolve("soft"), Path.of("part"));

    download("store:aliases", out);
    assertThat(notices).singleElement().asString().contains("[hard, soft]");
    assertThat(downloadAndDelete("store:aliases", out)).isZero();
    assertThat(notices).filteredOn(each -> each.contains("is kept")).hasSize(2);
  }

  @Test
  void theDataOfAClusterIsCopiedOnlyOnPurposeAndNeverDeleted(@TempDir Path local)
      throws IOException {
    writeAll(local, "cusinart-data/up.lock", "cusinart-files/one/node.lock", "running/up.lock");
    writeAll(local, "backup/node.lock", "cusinart-log/text");
    Files.writeString(local.resolve("running/up.pid"), "" + ProcessHandle.current().pid());

    upload(local, "store:all");
    assertThat(keysOf("all")).containsExactly("backup/node.lock", "cusinart-log/text");
    assertThat(String.join("\n", notices)).contains("data] is left out", "includes private keys");
    assertThat(upload(local.resolve("cusinart-data"), "store:all/cusinart-data").copied()).isOne();
    assertThat(uploadAndDelete(local, "store:all")).isZero();

    writeAll(local, "backup/journal", "profile/profile.json", "profile/tls/key.pem");
    Files.createFile(partialFile(local, "another", "etag"));
    assertThat(downloadAndDelete("store:all", local)).isZero();
    assertThatThrownBy(() -> downloadAndDelete("store:all", local.resolve("running")))
        .hasMessageContaining("has the data or the keys of a cluster");
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void aDownloadKeepsModesAndLinks(@TempDir Path local) throws IOException {
    putAll("kept", "private", "link", "dangling", "clash", "loop");
    store.put("kept", "alias", "private".getBytes(UTF_8));
    writeAll(local, "out/private", "real");
    Path out = local.resolve("out");
    var mode = PosixFilePermissions.fromString("r-xr-----");
    Files.setPosixFilePermissions(out.resolve("private"), mode);
    Files.createSymbolicLink(out.resolve("link"), Path.of("../real"));
    Files.createSymbolicLink(out.resolve("dangling"), Path.of("../new"));
    Files.createSymbolicLink(out.resolve("alias"), Path.of("private"));
    Files.createSymbolicLink(out.resolve("clash"), Path.of("private"));
    Files.createSymbolicLink(out.resolve("loop"), Path.of("loop"));
    Path linked = Files.createSymbolicLink(local.resolve("linked"), out);

    assertThat(download("store:kept", linked).failed()).isEqualTo(2);
    assertThat(Files.getPosixFilePermissions(out.resolve("private"))).isEqualTo(mode);
    assertThat(out.resolve("alias")).isSymbolicLink().hasContent("private");
    assertThat(local.resolve("real")).hasContent("link");
    assertThat(local.resolve("new")).hasContent("dangling");
    assertThat(notices)
        .satisfiesExactly(
            line -> assertThat(line).contains("kept/loop]", "too many levels"),
            line -> assertThat(line).contains("kept/clash]", "is also the file for"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aPipeIsWrittenToIfItIsTheTargetAndIsNeverReplaced(@TempDir Path out)
      throws IOException, InterruptedException {
    putAll("piped", "pipe");
    Path pipe = out.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

    // Linux opens a pipe for both directions without waiting.
    try (var reader = new RandomAccessFile(pipe.toFile(), "rw")) {
      assertThat(download("store:piped", out).failed()).isOne();
      assertThat(download("store:piped/pipe", pipe).copied()).isOne();
      reader.write('\n');
      assertThat(reader.readLine()).isEqualTo("pipe");
    }
    assertThat(Files.readAttributes(pipe, BasicFileAttributes.class).isOther()).isTrue();
  }

  @Test
  void wrongArgumentsAreExplained(@TempDir Path local) throws IOException {
    store.createBucket("wrong");
    store.put("wrong", "words/part-00000", new byte[1]);

    assertThatThrownBy(() -> upload(local, "store:wrong")).hasMessageContaining("has no files");
    assertThatThrownBy(() -> upload(local.resolve("absent"), "store:wrong"))
        .hasMessageContaining("absent] does not exist");
    assertThatThrownBy(() -> upload(local, "store://wrong")).hasMessageContaining("no bucket");
    assertThatThrownBy(() -> upload(local, "store:Wrong")).hasMessageContaining("3 to 63 of a-z");
    assertThatThrownBy(() -> upload(local, "store:wrong/./a")).hasMessageContaining(". or ..");
    assertThatThrownBy(() -> download("store:absent", local))
        .hasMessageContainingAll("[absent] does not exist", "wrong]");
    assertThatThrownBy(() -> download("store:wrong/word", local))
        .hasMessageContaining("a similar key is [words/part-00000]");
    Path file = Files.createFile(local.resolve("file"));
    assertThatThrownBy(() -> download("store:wrong", file)).hasMessageContaining("not a folder");
  }
}
