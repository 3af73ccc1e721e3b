package io.cusinart.core.storage;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A separate ext4 file system whose power a test can cut: unflushed data is lost, and ext4 replays
 * its own journal when the power returns. Not thread-safe.
 */
public final class PowerCutDisk implements AutoCloseable {

  private static final long BYTES = 64L << 20;

  private final Path disk;
  private final Path folder;

  private PowerCutDisk(Path disk, Path folder) {
    this.disk = disk;
    this.folder = folder;
  }

  /**
   * Mounts an empty file system at this directory, accessible only to the current user. Skips the
   * test if mkfs.ext4 is missing or the user may not mount. Blocks.
   *
   * @param disk the file to create as the disk
   */
  public static PowerCutDisk mount(Path disk, Path folder) {
    assumeTrue(
        RootCommands.run("sh", "-c", "command -v mkfs.ext4") == 0,
        "needs mkfs.ext4 of Debian's package e2fsprogs on the PATH");
    try (var file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.setLength(BYTES);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    RootCommands.require("mkfs.ext4", "-q", "-F", disk.toString());
    var mounted = new PowerCutDisk(disk, folder);
    assumeTrue(mounted.tryMount() == 0, "mounting needs root and a loop device");
    RootCommands.require("chmod", "700", folder.toString());
    return mounted;
  }

  private int tryMount() {
    return RootCommands.run("mount", "-o", "loop", disk.toString(), folder.toString());
  }

  /** Cuts the power: nothing more reaches the disk, and writes fail. Blocks. */
  public void cutPower() {
    RootCommands.require("mount", "-o", "remount,abort", folder.toString());
  }

  /** Mounts the file system as it was when the power was cut. No file may be open. Blocks. */
  public void restorePower() {
    RootCommands.require("umount", folder.toString());
    if (tryMount() != 0) {
      throw new IllegalStateException("%s cannot be mounted again".formatted(disk));
    }
  }

  /** Unmounts and deletes the file system, which must no longer be in use. Blocks. */
  @Override
  public void close() {
    RootCommands.require("umount", folder.toString());
    try {
      Files.delete(disk);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
