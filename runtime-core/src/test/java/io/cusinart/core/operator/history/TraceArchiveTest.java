package io.cusinart.core.operator.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.context.JobInput;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TraceArchiveTest {
  private static TraceReport report(String task, int elements) {
    return new TraceReport(task, elements, "client", "completed", "text", List.of());
  }

  private final TraceArchive archive = new TraceArchive(3L * report("t-1-1", 1).bytes());

  @Test
  void theReportOfABatchIsFoundByEachOfItsIds() {
    archive.addAll(List.of(report("t-1-10", 3)));

    assertThat(archive.find(new TaskId(1, 12))).contains(report("t-1-12", 1));
    assertThat(archive.find(new TaskId(1, 9))).isEmpty();
    assertThat(archive.find(new TaskId(1, 13))).isEmpty();
    assertThat(archive.find(new TaskId(2, 10))).isEmpty();
  }

  @Test
  void eachElementOfABatchHasItsOwnInput() {
    var first = new JobInput("prices", "input #", 500);
    archive.addAll(List.of(new TraceReport("t-1-10", 3, "c", "completed", "", List.of(), first)));

    assertThat(archive.find(new TaskId(1, 12)).map(TraceReport::input).map(JobInput::describe))
        .contains("input 502 of the job [prices]\n");
  }

  @Test
  void theLeastImportantReportOfTheOldestClientIsEvictedFirst() {
    archive.addAll(List.of(report("t-1-1", 1), report("t-1-2", 1)));
    archive.addAll(List.of(report("t-2-1", 1), report("t-2-2", 1)));

    assertThat(archive.find(new TaskId(1, 2))).isEmpty();
    assertThat(archive.find(new TaskId(1, 1))).isPresent();
    assertThat(archive.find(new TaskId(2, 2))).isPresent();
  }
}
