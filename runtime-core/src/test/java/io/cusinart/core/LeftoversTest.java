package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.code.BuildRemains;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a worker names what a shipped program has left on it. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
public final class LeftoversTest {

  /** Ends the leftovers. Public, because shipped code uses it. */
  public static final CompletableFuture<Boolean> END = new CompletableFuture<>();

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String LEAVES_BEHIND =
      """
      var end = io.cusinart.core.LeftoversTest.END;
      if (input.equals("thread")) {
        new Thread(() -> end.join()).start();
        java.nio.file.Files.list(java.nio.file.Path.of(".")).close();
        var listing = java.nio.file.Files.list(java.nio.file.Path.of("."));
        end.thenRun(listing::close);
        return "";
      }
      end.thenRun(() -> {});
      while (!end.isDone()) Thread.yield();
      return "";
      """;

  @Test
  void workerNamesProgramAndLineUntilTheLeftoversEnd(@TempDir Path directory) throws Exception {
    TestBuild build = TestBuild.compile(directory, 0, LEAVES_BEHIND);
    try (Cusinart worker =
        Cusinart.start(NodeSettings.defaults(), TestBuild.withCode("shipping = on"))) {
      Callable<Cusinart> connect = () -> Cusinart.connect(worker.self().address());
      String first;
      try (Cusinart program = build.asProgram(connect)) {
        first = program.self().id().value();
        program.engine().submit(build.computation(), "thread").join();
      }
      try (Cusinart program = build.asProgram(connect)) {
        var loop = program.engine().submit(build.computation(), "loop");
        await().atMost(PATIENCE).until(() -> END.getNumberOfDependents() == 3);
        loop.cancel();
      }

      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(issuesOf(worker))
                  .satisfiesExactly(
                      loop ->
                          assertThat(loop)
                              .contains("runaway-tasks", "app.App.execute(App.java:17)"),
                      thread ->
                          assertThat(thread).contains("threads that", first, "(App.java:10)")));
      assertThat(worker.services().service(WorkerSupport.class).builds().remains().listings())
          .extracting(BuildRemains.Listings::line)
          .containsExactly("app.App.execute(App.java:12)");

      END.complete(true);
      await().atMost(PATIENCE).until(() -> issuesOf(worker).isEmpty());
    } finally {
      END.complete(true);
    }
  }

  private static List<String> issuesOf(Cusinart worker) {
    return worker.healthIssues().stream()
        .map(each -> each.check() + ": " + each.text())
        .filter(each -> each.contains("cusinart restart"))
        .toList();
  }
}
