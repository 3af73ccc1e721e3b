package io.cusinart.core.code;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.core.execution.TaskRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CodeStoreTest {
  private final Map<String, byte[]> contents = new HashMap<>();
  private final List<String> fetched = new ArrayList<>();

  private static CodeStore open(Path directory, long maxBytes) {
    return new CodeStore(
        Optional.of(directory), maxBytes, ServiceReserve.DEFAULT, new OwnJars(List.of()));
  }

  private CodeFile file(String name, int size) {
    byte[] bytes = new byte[size];
    new Random(name.hashCode()).nextBytes(bytes);
    contents.put(name, bytes);
    return new CodeFile(name, HexFormat.of().formatHex(CodeFile.newDigest().digest(bytes)), size);
  }

  /** Returns ten bytes at a time. */
  private byte[] read(CodeFile file, long offset) {
    if (offset == 0) {
      fetched.add(file.name());
    }
    byte[] all = requireNonNull(contents.get(file.name()));
    return Arrays.copyOfRange(all, (int) offset, Math.min(all.length, (int) offset + 10));
  }

  @Test
  void aFileIsFetchedOnceAndAgainIfItWasDamaged(@TempDir Path directory) throws IOException {
    List<CodeFile> files = List.of(file("a", 100));
    Path path = open(directory, 1_000).acquire(files, this::read).getFirst();
    Files.createFile(directory.resolve("transfer-1.part"));

    var _ = open(directory, 1_000).acquire(files, this::read);
    assertThat(fetched).containsExactly("a");
    assertThat(directory.toFile().list()).hasSize(1);

    Files.write(path, new byte[100]);
    var _ = open(directory, 1_000).acquire(files, this::read);
    assertThat(path).hasBinaryContent(contents.get("a"));
  }

  @Test
  void filesOfTheUserInTheDirectoryAreNeitherDeletedNorCounted(@TempDir Path directory)
      throws IOException {
    Path notes = Files.writeString(directory.resolve("notes.txt"), "mine");
    Path library = Files.write(directory.resolve("library.jar"), new byte[950]);

    var _ = open(directory, 1_000).acquire(List.of(file("a", 100)), this::read);

    assertThat(notes).hasContent("mine");
    assertThat(library).hasSize(950);
  }

  @Test
  void aTransferThatEndsOrDiffersAtAnyByteLeavesNoFile(@TempDir Path directory) {
    var store = open(directory, 1_000);
    for (int position = 0; position < 35; position++) {
      List<CodeFile> files = List.of(file("a", 35));
      byte[] whole = requireNonNull(contents.get("a"));
      byte[] flipped = whole.clone();
      flipped[position] ^= 1;
      for (byte[] sent : List.of(flipped, Arrays.copyOf(whole, position))) {
        contents.put("a", sent);

        assertThatThrownBy(() -> store.acquire(files, this::read))
            .hasMessageContaining("start the program again");
        assertThat(directory).isEmptyDirectory();
      }
    }
  }

  @Test
  void onlyFilesThatAreNotInUseAreDeleted(@TempDir Path directory) {
    var store = open(directory, 250);
    List<CodeFile> unused = List.of(file("a", 100));
    Path first = store.acquire(unused, this::read).getFirst();
    Path second = store.acquire(List.of(file("b", 100)), this::read).getFirst();
    List<CodeFile> third = List.of(file("c", 100));

    assertThatThrownBy(() -> store.acquire(third, this::read))
        .hasMessageContaining("max-store-bytes 250");
    store.release(unused);

    assertThat(store.acquire(third, this::read).getFirst()).exists();
    assertThat(first).doesNotExist();
    assertThat(second).exists();
  }

  @Test
  void aFileThatDoesNotFitOnTheDiskIsNotFetched(@TempDir Path directory) throws IOException {
    long size = 1L << 40;
    assumeTrue(Files.getFileStore(directory).getUsableSpace() < size / 2);
    var store = open(directory, Long.MAX_VALUE);

    assertThatThrownBy(
            () -> store.acquire(List.of(new CodeFile("huge", "0".repeat(64), size)), this::read))
        .isInstanceOf(TaskRefusedException.class)
        .hasMessageContaining("free disk space");
    assertThat(fetched).isEmpty();
  }

  @Test
  void theReserveOfServicesIsNotUsedAndUnusedFilesGiveWayToIt(@TempDir Path directory) {
    Path unused = open(directory, 1_000).acquire(List.of(file("a", 100)), this::read).getFirst();
    var nearlyAll = new ServiceReserve(ServiceReserve.spaceAt(directory).total() - 1);
    var store = new CodeStore(Optional.of(directory), 1_000, nearlyAll, new OwnJars(List.of()));

    assertThatThrownBy(() -> store.acquire(List.of(file("b", 100)), this::read))
        .hasMessageContaining("for services");
    assertThat(unused).doesNotExist();
  }

  @Test
  void anIntactUploadIsNotFetched(@TempDir Path uploads, @TempDir Path directory)
      throws IOException {
    List<CodeFile> files = List.of(file("intact", 100), file("damaged", 100), file("other", 100));
    Files.write(uploads.resolve(files.get(0).hash()), requireNonNull(contents.get("intact")));
    Files.write(uploads.resolve(files.get(1).hash()), new byte[100]);
    CodeStore.Source client = this::read;

    List<Path> paths =
        open(directory, 1_000)
            .acquire(files, client.preferring(new HashedFiles(uploads, "", () -> 0)));

    assertThat(fetched).containsExactly("damaged", "other");
    assertThat(paths.getFirst()).hasBinaryContent(contents.get("intact"));
  }

  @Test
  void aTransferContinuesAfterAnotherOneHasCompletedItsFile(@TempDir Path directory) {
    var store = open(directory, 1_000);
    List<CodeFile> files = List.of(file("a", 35));

    List<Path> paths =
        store.acquire(
            files,
            (file, offset) -> {
              if (offset == 20) {
                var _ = store.acquire(files, this::read);
              }
              return read(file, offset);
            });

    assertThat(paths.getFirst()).hasBinaryContent(contents.get("a"));
    assertThat(directory.toFile().list()).hasSize(1);
  }

  private CodeFile jar(Path path, String entry) throws IOException {
    byte[] bytes = ClassFolder.pack(new TreeMap<>(Map.of(entry, new byte[0])));
    contents.put(entry, bytes);
    return new CodeFile(entry, CodeFile.hashOf(Files.write(path, bytes)), bytes.length);
  }

  @Test
  void aJarOfTheWorkerIsCopiedOnlyIfItHasTheSameContent(@TempDir Path lib, @TempDir Path directory)
      throws IOException {
    CodeFile same = jar(lib.resolve("renamed.jar"), "a");
    CodeFile replaced = jar(lib.resolve("b"), "b");
    assertThat(jar(lib.resolve("b"), "c").size()).isEqualTo(replaced.size());

    var own = new OwnJars(List.of(lib.resolve("b"), lib.resolve("renamed.jar"), lib));

    List<Path> paths =
        new CodeStore(Optional.of(directory), 1_000, ServiceReserve.DEFAULT, own)
            .acquire(List.of(same, replaced), this::read);

    assertThat(fetched).containsExactly("b");
    assertThat(paths.getFirst()).hasBinaryContent(contents.get("a"));
    assertThat(paths.getLast()).hasBinaryContent(contents.get("b"));
    assertThat(directory.toFile().list()).hasSize(2);
  }

  @Test
  void aChecksumSelectsAmongTheWorkersJarsOfOneSize(@TempDir Path lib, @TempDir Path directory)
      throws IOException {
    CodeFile same = jar(lib.resolve("a"), "a");
    CodeFile replaced = jar(lib.resolve("b"), "b");
    var checksums =
        Map.of(
            same.hash(),
            CodeFile.checksumOf(lib.resolve("a")),
            replaced.hash(),
            CodeFile.checksumOf(lib.resolve("b")));
    assertThat(jar(lib.resolve("b"), "c").size()).isEqualTo(replaced.size());
    var own = new OwnJars(List.of(lib.resolve("b"), lib.resolve("a")));

    List<Path> paths =
        new CodeStore(Optional.of(directory), 1_000, ServiceReserve.DEFAULT, own)
            .acquire(List.of(same, replaced), checksums, this::read);

    assertThat(fetched).containsExactly("b");
    assertThat(paths.getFirst()).hasBinaryContent(contents.get("a"));
    assertThat(paths.getLast()).hasBinaryContent(contents.get("b"));
  }

  @Test
  void theHashOfALibraryStaysKnownWhileTheApplicationIsEdited(@TempDir Path directory)
      throws IOException {
    CodeStore store = open(directory, 1_000);
    CodeFile library = file("library", 100);
    Path stored = store.acquire(List.of(library), this::read).getFirst();

    for (int edit = 0; edit < KnownHashes.MAX_FILES + 1; edit++) {
      List<CodeFile> build = List.of(library, file("edit " + edit, 10));
      var _ = store.acquire(build, this::read);
      store.release(build);
    }

    assertThat(store.knownHashes())
        .hasSize(KnownHashes.MAX_FILES)
        .containsEntry(CodeFile.checksumOf(stored), library.hash());
  }

  @Test
  void aHashCannotNameAnotherFile() {
    assertThatThrownBy(() -> new CodeFile("a", "../node.id", 1))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
