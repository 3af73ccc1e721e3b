package io.cusinart.cli;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The files that earlier versions have written. The archives never change. */
public final class ReleasedFiles {

  private ReleasedFiles() {}

  /** Unpacks {@code compatibility/NAME.zip}, with permissions for the owner only. */
  public static void unpack(String name, Path directory) throws IOException {
    var folderMode =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    String resource = "/compatibility/" + name + ".zip";
    try (var archive =
        new ZipInputStream(requireNonNull(ReleasedFiles.class.getResourceAsStream(resource)))) {
      for (ZipEntry entry; (entry = archive.getNextEntry()) != null; ) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(requireNonNull(file.getParent()), folderMode);
        Files.copy(archive, file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      }
    }
  }
}
