package io.cusinart.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.json.VersionedJson;
import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.datadir.ExclusiveLock;
import io.cusinart.core.storage.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The directory of a backup: a file for each store, and the manifest that names them. The manifest
 * is replaced last and atomically, so it always describes a complete backup. Immutable; methods
 * block.
 */
record BackupFolder(Path directory) {

  private static final String MANIFEST = "cusinart-backup.json";
  private static final String LOCK = "cusinart-backup.lock";
  private static final VersionedJson FORMAT = new VersionedJson(1);

  /** The names of the stores' files, and of their temporary files. */
  private static final String PART = BackupManifest.ID_PATTERN + "\\.[a-z]+(\\.\\d+\\.tmp)?";

  Path fileOf(String id, Store store) {
    return directory.resolve(id + "." + store);
  }

  /**
   * Returns the manifest.
   *
   * @throws RuntimeFailure.Invalid if the directory has no complete backup
   */
  BackupManifest read() {
    return find()
        .orElseThrow(() ->
            new RuntimeFailure.Invalid(
                "[%s] %s; give a directory to which `cusinart backup DIR` has written a complete backup"
                    .formatted(directory, describeAbsence())));
  }

  private String describeAbsence() {
    if (!Files.isDirectory(directory)) {
      return Files.exists(directory) ? "is not a directory" : "does not exist";
    }
    return Files.exists(directory.resolve(LOCK))
        ? "has only a backup that was not finished"
        : "has no " + MANIFEST;
  }

  private Optional<BackupManifest> find() {
    Path file = directory.resolve(MANIFEST);
    try {
      return Files.isDirectory(directory) && !Files.notExists(file)
          ? Optional.of(FORMAT.read(file, BackupManifest.class))
          : Optional.empty();
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "[%s] is damaged or cannot be read (%s); use another directory"
              .formatted(file, failed.getMessage()),
          failed);
    }
  }

  /**
   * Adds a backup, and then deletes the earlier one. That one stays if anything fails.
   *
   * @param source writes the files of the stores, and returns their manifest
   */
  BackupManifest replace(Supplier<BackupManifest> source) {
    try (var _ = lock()) {
      Optional<BackupManifest> earlier = deleteUnlisted();
      try {
        BackupManifest written = source.get();
        earlier.flatMap(each -> each.findLossIfReplacedBy(written)).ifPresent(this::refuseLoss);
        new AtomicFile(directory.resolve(MANIFEST)).replace(FORMAT.write(written).getBytes(UTF_8));
        return written;
      } catch (UncheckedIOException failed) {
        // Before the files are deleted, since a full disk is recognized by its free space.
        throw unwritable(failed);
      } finally {
        var _ = deleteUnlisted();
      }
    } catch (IOException failed) {
      throw unwritable(failed);
    }
  }

  private void refuseLoss(String reason) {
    throw new RuntimeFailure.Invalid(
        "the cluster %s, unlike the backup in [%s], which is kept; restore that, or choose another directory"
            .formatted(reason, directory));
  }

  private RuntimeFailure unwritable(Exception failed) {
    return new RuntimeFailure.Invalid(
        "the backup cannot be written to [%s]: %s"
            .formatted(directory, DiskFailure.of(failed, directory).text()));
  }

  private ExclusiveLock lock() throws IOException {
    // A missing parent is a mistyped path, or a disk that is not mounted.
    if (Files.notExists(directory)
        && Files.isDirectory(directory.toAbsolutePath().resolveSibling("."))) {
      PrivateFiles.createDirectories(directory);
    }
    if (!Files.isDirectory(directory) || isForeign(listNames())) {
      throw new RuntimeFailure.Invalid(
          "[%s] %s; give an empty directory, a new one in an existing folder, or that of an earlier backup"
              .formatted(
                  directory, Files.isDirectory(directory) ? "has other files" : describeAbsence()));
    }
    return ExclusiveLock.tryLock(directory.resolve(LOCK))
        .orElseThrow(() ->
            new RuntimeFailure.Invalid(
                "another backup is writing to [%s]; wait for its end".formatted(directory)));
  }

  private static boolean isForeign(List<String> names) {
    return !names.contains(LOCK)
        && !names.contains(MANIFEST)
        && !names.stream().allMatch("lost+found"::equals);
  }

  private List<String> listNames() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(each -> each.getFileName().toString()).toList();
    }
  }

  /** Deletes the files of all backups except that of the manifest, and returns the manifest. */
  private Optional<BackupManifest> deleteUnlisted() throws IOException {
    Optional<BackupManifest> kept = find();
    for (String name : listNames()) {
      if (name.matches(PART) && kept.filter(each -> name.startsWith(each.id())).isEmpty()) {
        Files.deleteIfExists(directory.resolve(name));
      }
    }
    return kept;
  }
}
