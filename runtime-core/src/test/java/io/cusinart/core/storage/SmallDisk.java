package io.cusinart.core.storage;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file system of a few megabytes in memory, which a test can fill up. Not thread-safe. */
public final class SmallDisk implements AutoCloseable {

  private final Path folder;

  private SmallDisk(Path folder) {
    this.folder = folder;
  }

  /** Mounts a file system at this directory. Skips the test if the user may not mount. Blocks. */
  public static SmallDisk mount(Path folder, int mebibytes) {
    assumeTrue(
        RootCommands.run("mount", "-t", "tmpfs", "-o", sized(mebibytes), "tmpfs", folder.toString())
            == 0,
        "mounting needs root");
    return new SmallDisk(folder);
  }

  private static String sized(int mebibytes) {
    return "size=%dm".formatted(mebibytes);
  }

  /** Changes the size and keeps the content. Blocks. */
  public void resize(int mebibytes) {
    RootCommands.require("mount", "-o", "remount," + sized(mebibytes), folder.toString());
  }

  /** Creates files of this size until the bytes or, with empty files, the inodes are used up. */
  public void fillWithFilesOf(int bytes) {
    RootCommands.require("mount", "-o", "remount,nr_inodes=1000", folder.toString());
    try {
      for (int i = 0; ; i++) {
        Files.write(folder.resolve("filler-" + i), new byte[bytes]);
      }
    } catch (IOException _) {
      // The disk is full.
    }
  }

  /** Unmounts the file system, which must no longer be in use. Blocks. */
  @Override
  public void close() {
    RootCommands.require("umount", folder.toString());
  }
}
