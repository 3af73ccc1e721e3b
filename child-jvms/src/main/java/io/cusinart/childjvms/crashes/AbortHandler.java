package io.cusinart.childjvms.crashes;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Makes the JVM write a crash report when native code calls {@code abort}, which would otherwise
 * end the process without one. Only for Linux on x86-64 and AArch64. Not thread-safe.
 *
 * <p>The C library may call {@code abort} while it holds the lock of its heap, for example after a
 * double {@code free}, and the JVM's report then waits for that lock. {@link #limitAbort} therefore
 * lets the kernel end the process.
 */
final class AbortHandler {
  private static final int SIGABRT = 6;
  private static final int SIGSEGV = 11;

  /** A report usually takes a tenth of this time, and has the stack near its beginning. */
  private static final int REPORT_SECONDS = 1;

  // The layout of struct sigaction, which begins with the handler.
  private static final int ACTION_BYTES = 152;
  private static final int FLAGS_OFFSET = 136;

  /** The flag for which the kernel removes the handler, and nothing else, when it is called. */
  private static final int SA_RESETHAND = 0x80000000;

  private final MethodHandle sigaction =
      link("sigaction", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));
  private final MethodHandle alarm = link("alarm", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private final MemorySegment action = Arena.ofAuto().allocate(ACTION_BYTES, Long.BYTES);

  /** The JVM's handler of fatal errors and its flags; both 0 unless they are installed. */
  private long handler;

  private int flags;

  @SuppressWarnings("restricted") // The signatures are those of POSIX.
  private static MethodHandle link(String name, FunctionDescriptor signature) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
  }

  /** Gives {@code SIGABRT} the JVM's handler of {@code SIGSEGV}, unless it has a handler. */
  void install() {
    if (readHandlerOf(SIGABRT) == 0) {
      handler = readHandlerOf(SIGSEGV);
      action.set(JAVA_INT, FLAGS_OFFSET, action.get(JAVA_INT, FLAGS_OFFSET) | SA_RESETHAND);
      callSigaction(SIGABRT, action, MemorySegment.NULL);
      var _ = readHandlerOf(SIGABRT);
      flags = action.get(JAVA_INT, FLAGS_OFFSET);
    }
  }

  /** Removes the handler, unless it has been called or a library has replaced it. */
  void uninstall() {
    if (handler != 0 && readHandlerOf(SIGABRT) == handler) {
      callSigaction(SIGABRT, action.fill((byte) 0), MemorySegment.NULL);
    }
  }

  /** If the handler has been called, makes the kernel end the process after the report's time. */
  void limitAbort() {
    if (handler != 0
        && readHandlerOf(SIGABRT) == 0
        && action.get(JAVA_INT, FLAGS_OFFSET) == flags) {
      handler = 0;
      try {
        int _ = (int) alarm.invokeExact(REPORT_SECONDS);
      } catch (Throwable impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }

  private long readHandlerOf(int signal) {
    callSigaction(signal, MemorySegment.NULL, action);
    return action.get(JAVA_LONG, 0);
  }

  private void callSigaction(int signal, MemorySegment next, MemorySegment previous) {
    try {
      int _ = (int) sigaction.invokeExact(signal, next, previous);
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
