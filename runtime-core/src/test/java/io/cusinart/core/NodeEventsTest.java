package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.events.Event;
import io.cusinart.core.events.EventLog;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the retention of the events that a real worker records. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class NodeEventsTest {

  @Test
  void aRunLeavesOnlyRoutineEventsAndAFailureOutlastsARestart(@TempDir Path directory)
      throws Exception {
    TestBuild build = TestBuild.compile(directory, 0);
    NodeSettings settings =
        NodeSettings.defaults().withName("a").withData(directory.resolve("data").toString());
    try (Cusinart worker = Cusinart.start(settings, TestBuild.withCode("shipping = on"))) {
      worker.services().recordEvent("failure", "at night");
      try (Cusinart program = build.asProgram(() -> Cusinart.connect(worker.self().address()))) {
        program.engine().submit(build.computation(), 0).join();
      }
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(oldestEventsOf(worker))
                  .anyMatch(each -> each.text().contains("was unloaded"))
                  .anyMatch(each -> each.kind().equals("left")));
      for (int i = 0; i < EventLog.MAX_EVENTS; i++) {
        worker.services().recordEvent("filler", "");
      }
    }

    try (Cusinart worker = Cusinart.start(settings)) {
      assertThat(oldestEventsOf(worker))
          .map(each -> each.kind() + " " + each.node())
          .contains("joined a", "failure a")
          .noneMatch(each -> each.matches("code a|(joined|up|draining|left) client.*"));
    }
  }

  private static List<Event> oldestEventsOf(Cusinart worker) {
    try (var operator = OperatorClient.of(worker.self().address(), NodeSettings.defaults())) {
      return operator.events(0, Duration.ZERO).page().events();
    }
  }
}
