package io.cusinart.core.internal.code;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

/** The space that programs leave on disks of different sizes. */
final class ServiceReserveTest {

  private static final long MIB = 1 << 20;

  @Test
  void servicesCanStillWriteOnAnyDiskThatIsLargeEnoughForThem() {
    assertThat(ServiceReserve.DEFAULT.bytesOn(900 * MIB)).isEqualTo(320 * MIB);
    assertThat(ServiceReserve.DEFAULT.bytesOn(296 * MIB)).isEqualTo(266 * MIB);
    assertThat(ServiceReserve.DEFAULT.bytesOn(64 * MIB)).isEqualTo(16 * MIB);
  }

  @Test
  void theLargestSettingOfAnyServiceCounts() {
    String two = "cusinart { a.min-free-space = 1 GiB, b.min-free-space = 40 MiB, c = 1 }";

    assertThat(ServiceReserve.from(ConfigFactory.parseString(two)).serviceBytes())
        .isEqualTo(1_024 * MIB);
    assertThat(ServiceReserve.from(ConfigFactory.parseString("cusinart.c = 1")))
        .isEqualTo(ServiceReserve.DEFAULT);
  }
}
