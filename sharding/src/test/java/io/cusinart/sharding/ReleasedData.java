package io.cusinart.sharding;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The data directories that earlier versions have written. The archives never change. */
public final class ReleasedData {

  private ReleasedData() {}

  /** Unpacks {@code compatibility/NAME.zip}. */
  public static void unpack(String name, Path directory) throws IOException {
    try (var archive =
        new ZipInputStream(
            requireNonNull(
                ReleasedData.class.getResourceAsStream("/compatibility/" + name + ".zip")))) {
      for (ZipEntry entry; (entry = archive.getNextEntry()) != null; ) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(archive, file);
      }
    }
  }
}
