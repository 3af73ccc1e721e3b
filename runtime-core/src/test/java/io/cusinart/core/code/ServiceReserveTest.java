package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
  void onlyServicesWithDataOnTheNodeCount(@TempDir Path data) throws IOException {
    var config =
        ConfigFactory.parseString(
            "cusinart { log-service.min-free-space = 1 GiB, kvs.min-free-space = 0, a.min-free-space = 40 MiB, c = 1 }");
    var reserve = ServiceReserve.from(config, Optional.of(data));
    Files.createDirectories(data.resolve("parts/state"));
    var mebibytes = new ArrayList<>(List.of(reserve.bytesOn(3_200 * MIB) / MIB));

    for (String part : List.of("a", "a-snapshots", "kvs", "files", "log")) {
      Files.createDirectories(data.resolve(Path.of("parts", part, "logs")));
      mebibytes.add(reserve.bytesOn(3_200 * MIB) / MIB);
    }

    assertThat(mebibytes)
        .containsExactly(16L, 40L + 64, 40L + 64, 100L + 64, 160L + 64, 1_024L + 64);
    assertThat(ServiceReserve.from(config, Optional.empty()).bytesOn(3_200 * MIB))
        .isEqualTo(16 * MIB);
  }
}
