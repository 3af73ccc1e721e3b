package io.cusinart.childjvms.driver;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The driver's end of the pipe of a {@link DriverLease}. Not thread-safe.
 *
 * <p>The JDK can pass a pipe to a child only as its standard input, which the program and its own
 * children must find empty. So this class moves the pipe to another descriptor with the C library.
 * It polls, because a thread that is blocked in a read delays the exit of the JVM by 300 ms.
 */
final class LeasePipe {

  private static final int STDIN = 0;

  // These values, and the layout of struct pollfd, are the same on Linux and macOS.
  private static final int O_RDONLY = 0;
  private static final short POLLIN = 1;
  private static final int POLLFD_BYTES = 8;

  private final MethodHandle poll = link("poll", JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
  private final MethodHandle read = link("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private final ByteBuffer message = ByteBuffer.allocateDirect(Long.BYTES);
  private final MemorySegment messageSegment = MemorySegment.ofBuffer(message);
  private final MemorySegment pollfd;
  private final int descriptor;
  private long endMillis;

  /** Takes the pipe, puts {@code /dev/null} in its place, and waits for the first message. */
  LeasePipe() {
    try (var arena = Arena.ofConfined()) {
      descriptor = (int) link("dup", JAVA_INT, JAVA_INT).invokeExact(STDIN);
      MemorySegment path = arena.allocateFrom("/dev/null");
      int empty = (int) link("open", JAVA_INT, ADDRESS, JAVA_INT).invokeExact(path, O_RDONLY);
      int input = (int) link("dup2", JAVA_INT, JAVA_INT, JAVA_INT).invokeExact(empty, STDIN);
      int _ = (int) link("close", JAVA_INT, JAVA_INT).invokeExact(empty);
      if (descriptor < 0 || input != STDIN) {
        throw new IllegalStateException("/dev/null cannot be opened as standard input");
      }
      var _ = receive();
    } catch (Throwable failed) { // declared by method handles
      throw new IllegalStateException("the driver cannot read its lease: " + failed, failed);
    }
    var request = ByteBuffer.allocateDirect(POLLFD_BYTES).order(ByteOrder.nativeOrder());
    pollfd = MemorySegment.ofBuffer(request.putInt(descriptor).putShort(POLLIN).clear());
  }

  @SuppressWarnings("restricted") // A driver has native access, and the signatures are POSIX's.
  private static MethodHandle link(String name, MemoryLayout result, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, parameters));
  }

  /** Returns the latest end of the lease; 0 once the pipe is closed. Does not block. */
  long readEndMillis() {
    try {
      boolean open = true;
      while (open && (int) poll.invokeExact(pollfd, 1L, 0) > 0) {
        open = receive();
      }
    } catch (Throwable _) {
      // The program may have filled the heap. The last end holds until the next call.
    }
    return endMillis;
  }

  /** A message arrives whole, because small writes to a pipe are atomic. */
  private boolean receive() throws Throwable {
    long length = (long) read.invokeExact(descriptor, messageSegment, (long) Long.BYTES);
    endMillis = length == Long.BYTES ? message.getLong(0) : 0;
    return length == Long.BYTES;
  }
}
