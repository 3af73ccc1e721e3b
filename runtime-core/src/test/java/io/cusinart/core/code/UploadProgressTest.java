package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reports of slow uploads. */
final class UploadProgressTest {

  private final UploadProgress progress = new UploadProgress();

  private Optional<String> chunkAt(int seconds, long offset) {
    var file = new CodeFile("model.jar", "0".repeat(64), 20_000_000);
    return progress.onChunk(file, offset, Duration.ofSeconds(seconds).toNanos());
  }

  @Test
  void onlyAnUploadThatLastsIsReported() {
    assertThat(chunkAt(100, 0)).isEmpty();
    assertThat(chunkAt(104, 4_000_000)).isEmpty();
    assertThat(chunkAt(105, 5_000_000)).contains("model.jar, 5.0 of 20.0 MB");
    assertThat(chunkAt(106, 6_000_000)).isEmpty();
    assertThat(chunkAt(500, 0)).as("for a worker that joins later").isEmpty();
  }
}
