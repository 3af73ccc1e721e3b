package io.cusinart.core.transport;

import net.jpountz.lz4.LZ4Factory;
import net.jpountz.util.Native;

/**
 * Chooses between the native and the Java implementation of lz4, which have the same format. The
 * native one is faster, but loading it makes a JVM without {@code --enable-native-access} print a
 * warning, so there only a worker loads it. Thread-safe.
 */
final class Lz4Library {

  private Lz4Library() {}

  /** Returns the fastest implementation that causes no further warning. */
  static LZ4Factory factory() {
    return hasNativeAccess() || Native.isLoaded()
        ? LZ4Factory.fastestInstance()
        : LZ4Factory.safeInstance();
  }

  /** Makes {@link #factory} use the native implementation if it can, even with a warning. */
  static void preferNative() {
    if (!hasNativeAccess()) {
      var _ = LZ4Factory.fastestInstance();
    }
  }

  private static boolean hasNativeAccess() {
    return LZ4Factory.class.getModule().isNativeAccessEnabled();
  }
}
