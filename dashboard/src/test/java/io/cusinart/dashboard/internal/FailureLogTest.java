package io.cusinart.dashboard.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.operator.debug.FailedTask;
import io.cusinart.core.operator.debug.FailurePage;
import io.cusinart.core.operator.debug.TaskSummary;
import io.cusinart.core.serialization.json.CommandJson;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FailureLogTest {
  private final FailureLog log = new FailureLog(1);

  private static FailedTask failure(int number) {
    var input = new FailedTask.Input("0123abcd", "prices", "input " + number, "secret input");
    return new FailedTask(
        new TaskSummary("t-1-" + number, "a", 1, number, "Work", "Boom: secret", "secret stack"),
        input,
        false);
  }

  private void receive(String history, int from, int last) {
    List<FailedTask> failures =
        IntStream.rangeClosed(from, last).mapToObj(FailureLogTest::failure).toList();
    log.pageReceived("a", new FailurePage(history, last, failures.reversed(), 0));
  }

  private FailureLog.View view() {
    return log.view("", List.of("a"), true);
  }

  @Test
  void failuresOutlastTheProcessOfTheirWorkerAndAreSentOnlyWhenTheyChange() {
    assertThat(view().gaps()).containsExactly("a has not replied yet");
    receive("first", 1, 2);
    receive("first", 3, 3);
    log.pageReceived("a", new FailurePage("second", 1, List.of(failure(9)), 1));

    assertThat(view().rows())
        .extracting(each -> each.summary().task())
        .containsExactly("t-1-9", "t-1-3", "t-1-2", "t-1-1");
    assertThat(view().total()).isEqualTo(4);
    assertThat(view().gaps()).isEmpty();
    assertThat(log.view(view().version(), List.of("a"), true).rows()).isNull();
  }

  @Test
  void theListIsBoundedAndCountsWhatItLacks() {
    receive("first", 1_001, 2_000 + FailureLog.MAX_KEPT);

    assertThat(view().rows()).hasSize(FailurePage.MAX_FAILURES);
    assertThat(view().total()).isEqualTo(2_000 + FailureLog.MAX_KEPT);
    assertThat(log.find("t-1-2001")).isPresent();
    assertThat(log.find("t-1-2000")).isEmpty();
  }

  @Test
  void anObserverGetsNoDataOfUsers() {
    receive("first", 1, 1);

    assertThat(CommandJson.write(log.view("", List.of("a"), false)))
        .contains("Boom", "prices", "input 1")
        .doesNotContain("secret");
  }
}
