package io.cusinart.core.serialization;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/**
 * A new object, with the memory that its creation has allocated, which is at least its size.
 *
 * @param bytes negative if the JVM does not count allocations
 */
record Measured(Object value, long bytes) {

  /** Creates an object. Blocks a virtual thread, for which the JVM counts nothing. */
  static Measured of(Supplier<Object> factory) {
    if (Thread.currentThread().isVirtual()) {
      return onPlatformThread(factory);
    }
    long before = allocatedBytes();
    Object value = factory.get();
    return new Measured(value, before < 0 ? -1 : allocatedBytes() - before);
  }

  private static Measured onPlatformThread(Supplier<Object> factory) {
    var result = new FutureTask<>(() -> of(factory));
    Thread.ofPlatform().daemon().name("cusinart-decode").start(result);
    try {
      return result.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the thread was interrupted while it waited for a copy");
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case RuntimeException unchecked -> throw unchecked;
        case Error error -> throw error;
        case null, default -> throw new IllegalStateException(failed);
      }
    }
  }

  private static long allocatedBytes() {
    return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
            && threads.isThreadAllocatedMemorySupported()
        ? threads.getCurrentThreadAllocatedBytes()
        : -1;
  }
}
