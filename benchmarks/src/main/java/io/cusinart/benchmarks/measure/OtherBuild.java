package io.cusinart.benchmarks.measure;

import io.cusinart.benchmarks.harness.PeerMain;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Another build of Cusinart, with which this one is compared. Immutable.
 *
 * @param directory an unpacked archive
 */
public record OtherBuild(Path directory) {

  /** Checks that the directory has a launcher. */
  public OtherBuild {
    directory = directory.toAbsolutePath().normalize();
    if (!Files.isExecutable(directory.resolve("bin/cusinart"))) {
      throw new IllegalArgumentException(
          "the other build must be an unpacked archive of Cusinart, but %s has no bin/cusinart"
              .formatted(directory));
    }
  }

  /** Returns its {@code cusinart} command. */
  public Path executable() {
    return directory.resolve("bin/cusinart");
  }

  /** Returns a class path with its jars and the benchmarks of this build. */
  public String classPath() {
    return String.join(
        File.pathSeparator,
        directory + "/lib/*",
        Launcher.libraryOf(OtherBuild.class),
        Launcher.libraryOf(PeerMain.class));
  }
}
