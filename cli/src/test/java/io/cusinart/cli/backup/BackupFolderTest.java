package io.cusinart.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.ReleasedFiles;
import io.cusinart.sharding.BackupFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files in the directory of a backup. */
final class BackupFolderTest {

  private static final String MANIFEST = "cusinart-backup.json";
  private static final String LOCK = "cusinart-backup.lock";

  @TempDir private Path directory;

  private static BackupManifest writeFiles(BackupFolder folder, int number) {
    String id = BackupManifest.idOf(Instant.EPOCH, number);
    var _ = new BackupFile("kvs").write(folder.fileOf(id, Store.KVS), _ -> {});
    return new BackupManifest(id, List.of(Store.KVS), false);
  }

  private static BackupManifest write(Path target, int number) {
    var folder = new BackupFolder(target);
    return folder.replace(() -> writeFiles(folder, number));
  }

  @Test
  void completeBackupReplacesTheEarlierOneAndTheRestsOfAKilledOne() throws IOException {
    var _ = write(directory, 1);
    Files.createFile(directory.resolve("19700101T000000Z-00000002.log.123.tmp"));
    Files.createFile(directory.resolve("notes.log"));

    assertThat(write(directory, 3)).isEqualTo(new BackupFolder(directory).read());
    assertThat(directory.toFile().list())
        .containsExactlyInAnyOrder(MANIFEST, LOCK, "notes.log", "19700101T000000Z-00000003.kvs");
  }

  @Test
  void failedBackupLeavesOnlyTheEarlierOne() {
    var folder = new BackupFolder(directory);
    BackupManifest earlier = write(directory, 1);

    assertThatThrownBy(() ->
            folder.replace(() -> {
              var _ = writeFiles(folder, 2);
              throw new UncheckedIOException(new IOException("Input/output error"));
            }))
        .hasMessageContaining("the backup cannot be written to [%s]", directory);
    assertThat(folder.read()).isEqualTo(earlier);
    assertThat(directory.toFile().list())
        .containsExactlyInAnyOrder(MANIFEST, LOCK, earlier.id() + ".kvs");
  }

  @Test
  void secondBackupAtOnceIsRefused() {
    assertThatThrownBy(() -> new BackupFolder(directory).replace(() -> write(directory, 1)))
        .hasMessageStartingWith("another backup is writing");
  }

  @Test
  void foreignOrMistypedDirectoryIsNotChanged() throws IOException {
    Path file = Files.createFile(directory.resolve("thesis"));

    assertThatThrownBy(() -> write(directory, 1)).hasMessageContaining("has other files");
    assertThatThrownBy(() -> write(file, 1)).hasMessageContaining("is not a directory");
    assertThatThrownBy(() -> write(directory.resolve("typo/backup"), 1))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("does not exist");
    assertThat(directory.toFile().list()).containsExactly("thesis");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "{}",
        "{\"id\":\"../other\",\"stores\":[\"kvs\"]}",
        "{\"id\":\"19700101T000000Z-00000001\",\"stores\":[\"chat\"]}"
      })
  void damagedManifestIsNeitherReadNorReplaced(String json) throws IOException {
    BackupManifest earlier = write(directory, 1);
    Files.writeString(directory.resolve(MANIFEST), json);

    assertThatThrownBy(new BackupFolder(directory)::read).hasMessageContaining("is damaged");
    assertThatThrownBy(() -> write(directory, 2)).hasMessageContaining("is damaged");
    assertThat(directory.resolve(earlier.id() + ".kvs")).exists();
  }

  @Test
  void manifestHasAVersion() throws IOException {
    var _ = write(directory, 1);

    ReleasedFiles.assertVersioned(directory.resolve(MANIFEST), new BackupFolder(directory)::read);
  }
}
