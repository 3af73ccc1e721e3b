package io.cusinart.dashboard.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cusinart.core.operator.history.InputTime;
import io.cusinart.core.operator.history.TimelinePage;
import io.cusinart.dashboard.internal.ChromeTrace.Event;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ChromeTraceTest {
  private static Bar bar(String node, long start, double millis, @Nullable InputTime input) {
    var work = new Bar.Work("t-1-1", 1, 3, new TimelinePage.Code("Work", 0, false));
    return new Bar(node, work, start, millis, "completed", null, null, input);
  }

  @Test
  void eachWorkerIsAProcessWhoseThreadsHaveNoOverlappingEvents() {
    var slowest = new InputTime("t-1-2", "prices", "input 1", 9_500);
    List<Event> events =
        ChromeTrace.of(
                List.of(
                    bar("node-10", 5, 0, null),
                    bar("node-2", 11, 1, null),
                    bar("node-2", 1, 10, slowest),
                    bar("node-2", 10, 2.5, null)),
                List.of("node-10"))
            .traceEvents();

    assertThat(events)
        .extracting(Event::ph, Event::name, Event::pid, Event::tid, Event::ts, Event::dur)
        .containsExactly(
            tuple("M", "process_name", 1, 0, 0L, 0L),
            tuple("X", "prices", 1, 1, 1_000L, 10_000L),
            tuple("X", "Work", 1, 2, 10_000L, 2_500L),
            tuple("X", "Work", 1, 1, 11_000L, 1_000L),
            tuple("M", "process_name", 2, 0, 0L, 0L),
            tuple("X", "Work", 2, 1, 5_000L, 1L));
    assertThat(events.get(0).args()).containsEntry("name", "node-2");
    assertThat(events.get(4).args()).containsEntry("name", "node-10 (a sample of its attempts)");
    assertThat(events.get(1).args())
        .containsEntry("input", "input 1")
        .containsEntry("inputTask", "t-1-2")
        .containsEntry("inputMillis", 9.5);
  }
}
