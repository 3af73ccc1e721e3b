package io.cusinart.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class StallTolerantOutputTest {
  private static final Duration NEVER = Duration.ofHours(1);
  private static final String TEXT = IntStream.range(0, 200_000).boxed().toList().toString();

  private final List<StallTolerantOutput> outputs = new ArrayList<>();
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final CompletableFuture<Boolean> thawed = new CompletableFuture<>();
  private final ByteArrayOutputStream file =
      new ByteArrayOutputStream() {
        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
          thawed.join();
          super.write(bytes, offset, length);
        }
      };

  @AfterEach
  void stop() {
    thawed.complete(true);
    outputs.forEach(StallTolerantOutput::stop);
    thread.close();
  }

  private StallTolerantOutput start(Duration bufferAfter, Duration dropAfter) {
    outputs.add(
        StallTolerantOutput.start(
            new PrintStream(file, false, UTF_8), bufferAfter, dropAfter, thread));
    return outputs.getLast();
  }

  @Test
  void writeReturnsWhenTheTargetHasItEvenIfBothThreadsAreInterrupted() throws IOException {
    thawed.complete(true);
    StallTolerantOutput output = start(NEVER, NEVER);
    Thread.currentThread().interrupt();
    output.write('>');
    thread.shutdownNow();
    output.write(TEXT.getBytes(UTF_8));
    assertThat(Thread.interrupted()).isTrue();
    assertThat(file.toString(UTF_8)).isEqualTo(">" + TEXT);
  }

  @Test
  void slowTargetLosesNothing() throws IOException {
    StallTolerantOutput output = start(Duration.ZERO, NEVER);
    output.write('>');
    thawed.complete(true);
    output.write(TEXT.getBytes(UTF_8));
    output.drain();
    assertThat(file.toString(UTF_8)).isEqualTo(">" + TEXT);
  }

  @Test
  void targetThatHangsBlocksNobodyAndLearnsWhatWasDropped() throws IOException {
    start(Duration.ZERO, Duration.ZERO).write(TEXT.getBytes(UTF_8));
    thawed.complete(true);
    int kept = StallTolerantOutput.BUFFER_BYTES;
    Awaitility.await().forever().until(() -> file.toString(UTF_8).contains("respond"));
    assertThat(file.toString(UTF_8))
        .startsWith(TEXT.substring(0, kept))
        .contains("\n" + (TEXT.length() - kept) + " bytes of output were dropped");
  }
}
