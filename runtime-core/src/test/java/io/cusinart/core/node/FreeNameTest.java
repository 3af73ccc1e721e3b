package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/** The names of a client are numbered from 1. */
final class FreeNameTest {

  private int name = 1;

  private int start(IntPredicate taken, boolean mayRename) {
    return FreeName.start(
        () -> {
          if (taken.test(name)) {
            throw new IllegalStateException(name + " is taken");
          }
          return name;
        },
        _ -> mayRename,
        () -> name++);
  }

  @Test
  void clientWhoseNewNameIsTakenTooTriesAnother() {
    assertThat(start(each -> each <= 2, true)).isEqualTo(3);
  }

  @Test
  void clientGivesUpIfEveryNameIsRefused() {
    assertThatThrownBy(() -> start(_ -> true, true))
        .hasMessage(FreeName.MAX_ATTEMPTS + " is taken");
  }

  @Test
  void failureThatAnotherNameWouldNotFixIsThrownAtOnce() {
    assertThatThrownBy(() -> start(_ -> true, false)).hasMessage("1 is taken");
  }
}
