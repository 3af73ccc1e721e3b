package io.cusinart.files.internal.chunks;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The inodes of a file system, for which the JDK has no method. Immutable.
 *
 * @param usable the number of files that this process may still create
 */
record Inodes(long total, long usable) {

  // The places of f_files and f_favail in the struct statvfs of 64-bit Linux.
  private static final int TOTAL_INDEX = 5;
  private static final int USABLE_INDEX = 7;
  private static final int STRUCT_LONGS = 32;

  private static final Optional<MethodHandle> STATVFS = findStatvfs();

  @SuppressWarnings("restricted") // The signature is that of POSIX.
  private static Optional<MethodHandle> findStatvfs() {
    if (!"Linux".equals(System.getProperty("os.name")) || ADDRESS.byteSize() != Long.BYTES) {
      return Optional.empty();
    }
    try {
      Linker linker = Linker.nativeLinker();
      FunctionDescriptor signature = FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS);
      return linker
          .defaultLookup()
          .find("statvfs")
          .map(address -> linker.downcallHandle(address, signature));
    } catch (IllegalCallerException | UnsupportedOperationException _) {
      return Optional.empty(); // The JVM forbids native calls, or cannot make them.
    }
  }

  /** Queries a file system. Returns empty if it has no limit, as btrfs, or does not report it. */
  static Optional<Inodes> at(Path path) {
    return STATVFS.flatMap(function -> query(function, path)).filter(each -> each.total > 0);
  }

  private static Optional<Inodes> query(MethodHandle statvfs, Path path) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment result = arena.allocate(JAVA_LONG, STRUCT_LONGS);
      if ((int) statvfs.invokeExact(arena.allocateFrom(path.toString()), result) != 0) {
        return Optional.empty();
      }
      return Optional.of(
          new Inodes(
              result.getAtIndex(JAVA_LONG, TOTAL_INDEX),
              result.getAtIndex(JAVA_LONG, USABLE_INDEX)));
    } catch (RuntimeException | Error unchecked) {
      throw unchecked;
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
