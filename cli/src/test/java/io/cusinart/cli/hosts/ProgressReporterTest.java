package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The lines about operations that take long. */
final class ProgressReporterTest {

  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  @Test
  void slowOperationIsReportedRepeatedlyWithItsCurrentActivity() throws InterruptedException {
    var reporter = new ProgressReporter(lines::add, Duration.ZERO, Duration.ofMillis(1));
    var count = new AtomicInteger();

    try (var _ = reporter.start(() -> "part " + count.incrementAndGet())) {
      assertThat(lines.take()).isEqualTo("part 1 (0 s so far)");
      assertThat(lines.take()).isEqualTo("part 2 (0 s so far)");
    }
  }

  @Test
  void nothingIsPrintedAfterTheOperationHasEnded() throws InterruptedException {
    var reporter = new ProgressReporter(lines::add, Duration.ZERO, Duration.ZERO);
    var timer = new CompletableFuture<Thread>();
    var activity = new CompletableFuture<String>();

    try (var _ =
        reporter.start(() -> {
          timer.complete(Thread.currentThread());
          return activity.join();
        })) {
      var _ = timer.join();
    }
    activity.complete("too late");
    timer.join().join();

    assertThat(lines).isEmpty();
  }
}
