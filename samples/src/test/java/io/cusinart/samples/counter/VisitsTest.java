package io.cusinart.samples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.samples.CommandResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@Tag("cluster")
@Tag("slow")
class VisitsTest {

  @Test
  void retriedTaskCountsTwiceInTheCounterAndOnceInTheSet() {
    assertThat(CommandResult.linesOf(Visits::run))
        .endsWith(
            "30 tasks: the counter is 30",
            "1 retried task: the counter is 2, the set of task ids has 1");
  }
}
