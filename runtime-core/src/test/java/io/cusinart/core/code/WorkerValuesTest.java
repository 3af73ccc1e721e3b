package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.program.PerWorker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WorkerValuesTest {

  private final WorkerValues values = new WorkerValues();
  private final List<String> closed = new ArrayList<>();

  private String get(long program, int id, PerWorker.Factory<String> factory) {
    return values.storeOf(program).get(new UUID(0, id), factory, closed::add);
  }

  @Test
  void concurrentTasksCreateOneValue() {
    var calls = new AtomicInteger();

    assertThat(
            IntStream.range(0, 1_000)
                .parallel()
                .mapToObj(_ -> get(1, 1, () -> "value " + calls.incrementAndGet())))
        .containsOnly("value 1");
  }

  @Test
  void failedFactoryIsCalledAgain() {
    PerWorker.Factory<String> failing =
        () -> {
          throw new IOException("model.bin is missing");
        };

    assertThatThrownBy(() -> get(1, 1, failing)).hasMessageContaining("model.bin is missing");
    assertThat(get(1, 1, () -> "model")).isEqualTo("model");
  }

  @Test
  void valuesAreClosedInReverseOrderWhenTheirLastProgramEnds() {
    get(1, 1, () -> "first");
    get(1, 2, () -> "second");
    get(1, 3, () -> "common");
    get(2, 3, () -> "unused");

    values.endProgram(1);
    assertThat(closed).containsExactly("second", "first");

    values.endProgram(2);
    assertThat(closed).containsExactly("second", "first", "common");
  }

  @Test
  void failingCloserDoesNotKeepOthersOpen() {
    get(1, 1, () -> "first");
    values
        .storeOf(1)
        .get(
            new UUID(0, 2),
            () -> "second",
            _ -> {
              throw new IOException("expected by the test");
            });

    values.close();

    assertThat(closed).containsExactly("first");
  }

  @Test
  void handlesThatAreCreatedInEveryTaskReachALimit() {
    IntStream.range(0, WorkerValues.MAX_VALUES).forEach(id -> get(1, id, () -> "value"));

    assertThatThrownBy(() -> get(1, -1, () -> "value")).hasMessageContaining("outside the tasks");
    assertThat(get(1, 0, () -> "other")).isEqualTo("value");
  }
}
