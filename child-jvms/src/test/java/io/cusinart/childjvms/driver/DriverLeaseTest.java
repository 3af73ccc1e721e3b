package io.cusinart.childjvms.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The worker's side of a lease, on a manual clock. */
final class DriverLeaseTest {

  private final AtomicLong nowMillis = new AtomicLong();
  private final DriverLease lease = new DriverLease(nowMillis::get);

  private void renewAt(long millis) throws InterruptedException {
    nowMillis.set(millis);
    lease.renew(millis + 20_000);
    assertThat(lease.takeEnd()).hasValue(millis + 20_000);
  }

  @Test
  void aLeaseThatHasEndedDuringASuspensionIsNotRenewed() throws InterruptedException {
    renewAt(0);
    nowMillis.set(20_000);
    lease.renew(40_000);
    assertThat(lease.isOver()).isTrue();
    assertThat(lease.takeEnd()).isEmpty();
  }

  @Test
  void anEndIsSentAsEightBytes() {
    var pipe =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            lease.revoke();
          }
        };
    lease.renew(0x0102_0304_0506L);
    lease.sendTo(pipe);
    assertThat(HexFormat.of().formatHex(pipe.toByteArray())).isEqualTo("0000010203040506");
  }
}
