package io.cusinart.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.TaskId;
import org.junit.jupiter.api.Test;

final class OriginTest {
  private static final TaskId ROOT = new TaskId(-7, 1);

  @Test
  void nestedTasksKeepTheProgramOfTheirRoot() {
    var child = new TaskId(8, 2);

    assertThat(new Origin(0, 5, true, null).below(ROOT).below(child))
        .isEqualTo(new Origin(-7, 5, true, child));
    assertThat(Origin.NONE.below(ROOT)).isEqualTo(new Origin(0, 0, false, ROOT));
  }
}
