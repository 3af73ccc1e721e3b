package io.cusinart.testkit.internal;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * An ext4 file system in an image file, which a test can freeze, turn read-only or cut from its
 * power. Not thread-safe; all methods block.
 */
public final class LoopDisk implements AutoCloseable {

  private final DiskShell shell;
  private final Path folder;

  /** A shell that thaws the disk when its input ends, and thus also if this JVM is killed. */
  private @Nullable Process thawer;

  private LoopDisk(Path image, Path folder) {
    this.shell = new DiskShell(image, folder);
    this.folder = folder;
  }

  /** Mounts a file system of 64 MiB, as {@link #mount(Path, Path, int)} does. */
  public static LoopDisk mount(Path image, Path folder) {
    return mount(image, folder, 64);
  }

  /**
   * Mounts an empty file system, accessible only to the current user. Skips the test if mkfs.ext4
   * is missing or the user may not mount.
   *
   * @param image the sparse file to create as the disk
   * @param folder the mount point, which is created if it is missing
   */
  public static LoopDisk mount(Path image, Path folder, int mebibytes) {
    var disk = new LoopDisk(image, folder);
    assumeTrue(
        DiskShell.succeeds(disk.shell.start("command -v mkfs.ext4")),
        "needs mkfs.ext4 of Debian's package e2fsprogs on the PATH");
    try (var file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength((long) mebibytes << 20);
      Files.createDirectories(folder);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    disk.shell.run("mkfs.ext4 -q -F -e remount-ro \"$image\"");
    assumeTrue(
        DiskShell.succeeds(disk.shell.start("mount -o loop \"$image\" \"$folder\"")),
        "mounting needs root and a loop device");
    disk.shell.run("chmod 700 \"$folder\"");
    return disk;
  }

  /**
   * Blocks all writes until {@link #thaw}; reads go on. A process that waits in a write does not
   * end before then, even after SIGKILL.
   */
  public void freeze() {
    requireMounted();
    if (thawer == null) {
      thawer = shell.start("trap '' HUP INT TERM; read -r line; fsfreeze --unfreeze \"$folder\"");
      shell.run("fsfreeze --freeze \"$folder\"");
    }
  }

  /** Lets the blocked writes continue. Does nothing if the disk is not frozen. */
  public void thaw() {
    Process waiting = thawer;
    thawer = null;
    if (waiting != null && !DiskShell.succeeds(waiting)) {
      throw new IllegalStateException("%s cannot be thawed".formatted(folder));
    }
  }

  /** Makes all writes fail until {@link #restorePower}, as ext4 does after an I/O error. */
  public void turnReadOnly() {
    requireMounted();
    shell.run("mount -o remount,abort \"$folder\"");
  }

  /** Cuts the power: what was not forced to the disk is lost, and writes fail. */
  public void cutPower() {
    turnReadOnly();
  }

  /** Mounts the file system again, which replays its journal. No file may be open. */
  public void restorePower() {
    shell.run("umount \"$folder\" && mount -o loop \"$image\" \"$folder\"");
  }

  /** Thaws, unmounts and deletes the file system. Processes that use it may be ended afterwards. */
  @Override
  public void close() {
    try {
      thaw();
    } finally {
      shell.run("umount --lazy \"$folder\" && rm \"$image\"");
    }
  }

  /** Keeps a fault away from the file system that contains the mount point. */
  private void requireMounted() {
    shell.run("findmnt -no SOURCE --mountpoint \"$folder\" | grep -q ^/dev/loop");
  }
}
