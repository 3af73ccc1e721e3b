package io.cusinart.core.node.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.code.UserFrames;
import io.cusinart.core.node.programs.Leftover.Kind;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.support.MicrometerMetrics;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The measurement and the description of leftovers. */
@Timeout(60)
final class LeftoverReportsTest {

  @Test
  @EnabledOnOs(OS.LINUX)
  void acceptedConnectionsAreToldFromOtherDescriptors() throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var _ = new Socket(server.getInetAddress(), server.getLocalPort());
        var _ = server.accept()) {
      DescriptorSample sample = DescriptorSample.take(1_024);

      assertThat(sample.complete()).isTrue();
      assertThat(sample.accepted()).isPositive();
      assertThat(new DescriptorTable().countByListing().orElseThrow())
          .isGreaterThan(sample.accepted());
    }
  }

  @Test
  void commonestTargetIsAPathAFolderOrAKind() {
    assertThat(DescriptorSample.commonestOf(List.of("/in/a", "/in/a", "/lib/long.jar")))
        .isEqualTo("/in/a");
    assertThat(DescriptorSample.commonestOf(List.of("/in/a", "/in/b", "/lib/long.jar")))
        .isEqualTo("/in/*");
    assertThat(
            DescriptorSample.commonestOf(
                List.of(
                    "socket:[1]", "socket:[2]", "socket:[3]", "/lib/long.jar", "/lib/long.jar")))
        .isEqualTo("sockets");
  }

  @Test
  void usersLineIsBelowThoseOfLibraries() {
    String stack =
        """
        java.io.IOException: Too many open files
          at java.base/sun.nio.ch.Net.socket0(Native Method)
          at org.postgresql.Driver.connect(Driver.java:305)
          at com.shop.store.Orders.load(Orders.java:12)
          at com.shop.Main.lambda$main$0(Main.java:7)
          at io.cusinart.core.execution.AttemptBody.run(AttemptBody.java:1)
        """;
    assertThat(UserFrames.lineOf(stack)).contains("com.shop.store.Orders.load(Orders.java:12)");
  }

  @Test
  void longNamesDoNotCutOffTheRemedy() {
    var issues = new LeftoverIssues("a", _ -> "p".repeat(200));
    var found = List.of(new Leftover(Kind.RUNAWAY_TASKS, 1, "s".repeat(500), 16));

    assertThat(issues.ofThreads(found, true).values())
        .allMatch(each -> each.text().endsWith("`cusinart restart a`"))
        .extracting(HealthIssue::check)
        .containsExactly("runaway-tasks", "leftovers:needs-restart");
  }

  @Test
  void metricHasFewSeriesThatAddUpAndDisappear() {
    var registry = new SimpleMeterRegistry();
    var gauges = new LeftoverGauges(new MicrometerMetrics(registry));

    gauges.update(
        LongStream.range(0, 100).mapToObj(i -> new Leftover(Kind.THREADS, i, "line", 2)).toList(),
        Long::toString);
    var series = registry.get("cusinart_leftovers").tag("kind", "threads").gauges();
    assertThat(series).hasSize(LeftoverGauges.MAX_NAMED + 1);
    assertThat(series.stream().mapToDouble(Gauge::value).sum()).isEqualTo(200);

    gauges.update(List.of(), Long::toString);
    assertThat(registry.getMeters()).hasSize(Kind.values().length);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void taskOfAnEndedProgramIsARunawayWhileItComputes(boolean virtual) {
    var spins = new AtomicBoolean(true);
    var end = new Semaphore(0);
    Thread thread =
        (virtual ? Thread.ofVirtual() : Thread.ofPlatform())
            .start(() -> {
              while (spins.get()) {
                Thread.onSpinWait();
              }
              end.acquireUninterruptibly();
            });
    var watch = new ThreadWatch();
    var suspects = List.of(new ThreadWatch.Suspect(Kind.STUCK_TASKS, 1, thread, "loop"));
    Function<Boolean, Kind> kind =
        ended ->
            watch.inspect(suspects, _ -> ended, false, ThreadWatch.GRACE_NANOS).getFirst().kind();
    try {
      assertThat(watch.inspect(suspects, _ -> true, false, 0)).isEmpty();
      await().forever().until(() -> kind.apply(true) == Kind.RUNAWAY_TASKS);
      assertThat(kind.apply(false)).isEqualTo(Kind.STUCK_TASKS);

      spins.set(false);
      await().forever().until(end::hasQueuedThreads);
      assertThat(Stream.generate(() -> kind.apply(true)).limit(5)).containsOnly(Kind.RUNAWAY_TASKS);
      await()
          .forever()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> kind.apply(true) == Kind.STUCK_TASKS);
    } finally {
      spins.set(false);
      end.release();
    }
  }
}
