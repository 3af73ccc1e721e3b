package io.cusinart.childjvms.driver;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The programs that submitters are about to start on this worker. They count like running ones, so
 * that programs that are submitted at the same time go to different workers. A reservation does not
 * count against {@code max-running}. Thread-safe.
 */
final class Reservations {

  /** The time after its submitter's last command for which a reservation lasts. */
  static final Duration LIFETIME = Duration.ofSeconds(30);

  private static final int MAX_RESERVATIONS = 1_000;

  private final IntSupplier running;
  private final LongSupplier clock;
  private final Map<ProgramName, Long> usedMillis = new HashMap<>();

  Reservations(IntSupplier running, LongSupplier clock) {
    this.running = running;
    this.clock = clock;
  }

  /**
   * Reserves a place if the worker has at most this many other programs.
   *
   * @return the number of its other programs
   */
  synchronized int reserve(ProgramName name, long maxPrograms) {
    long nowMillis = clock.getAsLong();
    usedMillis.remove(name);
    usedMillis.values().removeIf(millis -> nowMillis - millis >= LIFETIME.toMillis());
    int programs = running.getAsInt() + usedMillis.size();
    if (programs <= maxPrograms && usedMillis.size() < MAX_RESERVATIONS) {
      usedMillis.put(name, nowMillis);
    }
    return programs;
  }

  /** Extends the reservation of a program that is being uploaded. */
  synchronized void extend(ProgramName name) {
    usedMillis.replace(name, clock.getAsLong());
  }

  synchronized void release(ProgramName name) {
    usedMillis.remove(name);
  }
}
