package io.cusinart.childjvms.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The places that submitters have reserved on a worker. */
final class ReservationsTest {

  private static final ProgramName FIRST = ProgramName.parse("App-1@ada");
  private static final ProgramName SECOND = ProgramName.parse("App-2@ada");

  private final AtomicLong nowMillis = new AtomicLong();
  private final Reservations reservations = new Reservations(() -> 1, nowMillis::get);

  @Test
  void aReservationCountsOnceAndOnlyIfItWasAccepted() {
    assertThat(reservations.reserve(FIRST, 1)).isEqualTo(1);
    assertThat(reservations.reserve(SECOND, 1)).isEqualTo(2);
    assertThat(reservations.reserve(FIRST, 1)).isEqualTo(1);
    reservations.release(FIRST);
    assertThat(reservations.reserve(SECOND, 1)).isEqualTo(1);
  }

  @Test
  void aReservationLastsWhileItsProgramIsUploaded() {
    long lifetimeMillis = Reservations.LIFETIME.toMillis();
    assertThat(reservations.reserve(FIRST, 1)).isEqualTo(1);
    nowMillis.addAndGet(lifetimeMillis - 1);
    reservations.extend(FIRST);
    nowMillis.addAndGet(lifetimeMillis - 1);
    assertThat(reservations.reserve(SECOND, 0)).isEqualTo(2);
    nowMillis.incrementAndGet();
    assertThat(reservations.reserve(SECOND, 0)).isEqualTo(1);
  }
}
