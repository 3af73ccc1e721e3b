package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.serialization.BatchEncoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.EncodedTask;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The names of inputs in failures. */
final class CrashedInputsTest {
  private static final Outcome<Object> DIED =
      new Outcome.Failed<>(
          new RuntimeFailure.NodesDied(List.of(new NodeId("a"), new NodeId("a"))),
          new Receipt(new TaskId(1, 1), List.of(), Duration.ZERO));

  private final UserObjectCodec codec =
      UserObjectCodec.create(
          NodeSettings.defaults().kernel().serialization(), getClass().getClassLoader());

  private record Unprintable() {
    @Override
    public String toString() {
      throw new AssertionError();
    }
  }

  private Outcome<Object> name(Outcome<Object> outcome, Object input) {
    var task =
        EncodedTask.single(
            "x", Payload.EMPTY, codec.pack(input), ComputationCost.UNKNOWN, Options.DEFAULT);
    return CrashedInputs.name(outcome, codec, task, 0, CrashedInputs.NO_INDEX);
  }

  @Test
  void elementOfABatchIsNamedWithItsIndexInTheJob() {
    try (BatchEncoder writer = codec.inputWriter()) {
      List.of("a.png", "b.png", "c.png").forEach(writer::add);
      var batch =
          new EncodedTask(
              "x", Payload.EMPTY, writer.take(), ComputationCost.UNKNOWN, Options.DEFAULT, 3);

      assertThatThrownBy(CrashedInputs.name(DIED, codec, batch, 1, 41)::orThrow)
          .isInstanceOf(RuntimeFailure.NodesDied.class)
          .hasMessageEndingWith("; the input at index 41 is [b.png]");
    }
  }

  @Test
  void anyInputBecomesOneShortLine() {
    assertThatThrownBy(name(DIED, new int[] {1, 2})::orThrow)
        .hasMessageEndingWith("input is [[1, 2]]");
    assertThatThrownBy(name(DIED, "a\n".repeat(99))::orThrow)
        .hasMessageEndingWith("[" + "a ".repeat(60) + "...]");
    assertThatThrownBy(name(DIED, new Unprintable())::orThrow).hasMessageEndingWith(" bytes)]");
  }

  @Test
  void dependentTaskKeepsTheNameOfTheInputThatCrashed() {
    assertThatThrownBy(name(name(DIED, "source"), "reader")::orThrow)
        .hasMessageEndingWith("[source]");
  }
}
