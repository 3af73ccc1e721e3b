package io.cusinart.childjvms.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The writes of a holder whose disk hangs. */
final class HolderDiskTest {

  @Test
  void aWriteThatHangsFailsAndNoLaterOneOvertakesIt(@TempDir Path directory) {
    var disk = new HolderDisk(directory, Duration.ofMillis(50));
    var thawed = new Semaphore(0);
    var later = new Semaphore(0);
    try {
      assertThatThrownBy(() -> disk.write(thawed::acquireUninterruptibly))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining(directory + " has not returned");
      assertThatThrownBy(() -> disk.write(later::release)).isInstanceOf(UncheckedIOException.class);
      assertThat(later.availablePermits()).isZero();
    } finally {
      thawed.release();
    }
  }
}
