package io.cusinart.childjvms.driver;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The time until which a driver may run, which its worker sends to it through a pipe. The {@link
 * DriverWatch} halts the driver by itself, even if its worker is paused. A lease has no end until
 * its first renewal: a first attempt has no rival before that, and a program without restarts never
 * has one. Thread-safe.
 */
final class DriverLease {

  /** A smaller change of the end comes from the conversion between clocks, not from a renewal. */
  private static final long PRECISION_MILLIS = 250;

  private static final long NEVER = Long.MAX_VALUE;

  private final LongSupplier clock;
  private long endMillis = NEVER;
  private long sentEndMillis;
  private boolean revoked;

  /** Uses the machine's clock, the only one that shows how long the machine was suspended. */
  DriverLease() {
    this(System::currentTimeMillis);
  }

  DriverLease(LongSupplier clock) {
    this.clock = clock;
  }

  /** Lets the lease last until this time, unless it is over. Does not block. */
  synchronized void renew(long newEndMillis) {
    if (isOver()) {
      revoke();
    } else if (Math.abs(newEndMillis - endMillis) > PRECISION_MILLIS) {
      endMillis = newEndMillis;
      notifyAll();
    }
  }

  /** Ends the lease, which closes the pipe. Does not block. */
  synchronized void revoke() {
    revoked = true;
    notifyAll();
  }

  synchronized boolean isOver() {
    return revoked || endMillis <= clock.getAsLong();
  }

  /**
   * Writes each new end to a driver until the lease is revoked. Needs a thread of its own, because
   * the pipe of a paused driver fills up.
   */
  void sendTo(OutputStream pipe) {
    try (var out = new DataOutputStream(pipe)) {
      for (OptionalLong end = takeEnd(); end.isPresent(); end = takeEnd()) {
        out.writeLong(end.getAsLong());
        out.flush();
      }
    } catch (IOException | InterruptedException _) {
      // The driver has exited, or halts now that the pipe is closed.
    }
  }

  /** Waits for an end that the driver lacks; empty if the lease is revoked. */
  synchronized OptionalLong takeEnd() throws InterruptedException {
    while (!revoked && endMillis == sentEndMillis) {
      wait();
    }
    sentEndMillis = endMillis;
    return revoked ? OptionalLong.empty() : OptionalLong.of(endMillis);
  }
}
