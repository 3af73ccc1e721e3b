package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import scala.concurrent.ExecutionContext;

/** The probes and the end of a node whose own threads are hit by an error. */
@Tag("cluster")
@Timeout(60)
final class FatalErrorTest {

  private static final NodeSettings SETTINGS = NodeSettings.defaults().withHttpPort(0);

  @RegisterExtension final LogRecorder log = new LogRecorder("io.cusinart.core.node.NodeWatchdog");

  private static void runOutOfMemory() {
    if (Thread.currentThread().isVirtual()) {
      // Awaitility would blame another test for an error that reaches the default handler.
      Thread.currentThread().setUncaughtExceptionHandler((_, _) -> {});
    }
    throw new OutOfMemoryError("thrown by the test");
  }

  private static boolean passesProbe(Cusinart node, String path) {
    var page = URI.create("http://127.0.0.1:" + node.probes().orElseThrow().getPort() + path);
    try (var _ = page.toURL().openStream()) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void nodeEndsIfAnErrorKillsTheSchedulerOfItsActors() throws Exception {
    try (Cusinart node = Cusinart.start(SETTINGS)) {
      assertThat(passesProbe(node, "/live")).isTrue();

      var _ =
          ActorAccess.of(node.services())
              .actors()
              .scheduler()
              .scheduleOnce(
                  Duration.ofMillis(1),
                  FatalErrorTest::runOutOfMemory,
                  ExecutionContext.fromExecutor(Runnable::run));

      assertThat(node.whenEnded().toCompletableFuture().get(30, TimeUnit.SECONDS)).isFalse();
      assertThat(passesProbe(node, "/live")).isFalse();
      assertThat(log.lines()).anyMatch(line -> line.contains("its actor system has failed"));
    }
  }

  @Test
  void nodeEndsAndNamesMemoryIfAServiceRunsOutOfIt() throws Exception {
    try (Cusinart node = Cusinart.start(SETTINGS)) {
      node.services().scheduler().execute(FatalErrorTest::runOutOfMemory);

      assertThat(node.whenEnded().toCompletableFuture().get(30, TimeUnit.SECONDS)).isFalse();
      assertThat(log.lines())
          .anyMatch(line -> line.contains("a service has failed after an OutOfMemoryError"));
    }
  }

  @Test
  void nodeIsLiveButNotReadyUntilItsServicesHaveStarted() {
    var started = new CompletableFuture<Void>();
    try (Cusinart node = Cusinart.start(SETTINGS, Extensions.NONE.withReadyAfter(started))) {
      assertThat(passesProbe(node, "/live")).isTrue();
      assertThat(passesProbe(node, "/ready")).isFalse();

      started.complete(null);

      await().atMost(Duration.ofSeconds(30)).until(() -> passesProbe(node, "/ready"));
    }
  }
}
