package io.cusinart.samples.outcomes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.samples.CommandResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(90)
@Tag("slow")
class FiveOutcomesTest {

  @Test
  void theFiveTasksEndWithTheFiveOutcomes() {
    assertThat(CommandResult.linesOf(FiveOutcomes::run))
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .startsWith("a task that returns: completed with [hello world] on local-"),
            line ->
                assertThat(line)
                    .startsWith("a task that throws: failed, fix it: ")
                    .contains("IllegalArgumentException", "whom shall I greet?"),
            line ->
                assertThat(line)
                    .startsWith("a task for a node that is not there: rejected, never started")
                    .contains("NO_ELIGIBLE_NODE"),
            line ->
                assertThat(line)
                    .isEqualTo("a task that its caller cancels: cancelled by CALLER, it had begun"),
            line ->
                assertThat(line)
                    .startsWith("a task that may run once, whose node goes: unknown, look before"));
  }
}
