package io.cusinart.cli.kvs;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The pipe that standard output may be. The JDK notices the end of its reader only with the next
 * write, which may never come. Stateless.
 */
final class OutputPipe {

  private static final int STDOUT = 1;

  // These values, and the layout of struct pollfd, are the same on Linux and macOS.
  private static final short POLLOUT = 4;
  private static final short POLLERR = 8;
  private static final short POLLHUP = 16;
  private static final int POLLFD_BYTES = 8;

  private OutputPipe() {}

  /** Tests if nobody can read the output any more. Does not block. */
  @SuppressWarnings("restricted") // The launcher grants native access; the signature is POSIX's.
  static boolean isBroken() {
    try (var arena = Arena.ofConfined()) {
      Linker linker = Linker.nativeLinker();
      MethodHandle poll =
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow("poll"),
              FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
      MemorySegment pollfd = arena.allocate(POLLFD_BYTES, Integer.BYTES);
      ByteBuffer fields = pollfd.asByteBuffer().order(ByteOrder.nativeOrder());
      fields.putInt(STDOUT).putShort(POLLOUT);
      return (int) poll.invokeExact(pollfd, 1L, 0) > 0
          && (fields.getShort() & (POLLERR | POLLHUP)) != 0;
    } catch (Throwable _) { // declared by method handles
      return false; // The next write finds out.
    }
  }
}
