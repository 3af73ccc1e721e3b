package io.cusinart.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TurnScheduleTest {

  private final List<String> turns = new ArrayList<>();

  private TurnSchedule.Participant system(String name, List<Integer> stages) {
    var remaining = new ArrayDeque<>(stages);
    return new TurnSchedule.Participant() {
      @Override
      public OptionalInt stage() {
        return remaining.stream().mapToInt(Integer::intValue).findFirst();
      }

      @Override
      public void takeTurn() {
        turns.add(name + remaining.remove());
      }
    };
  }

  @Test
  void eachSystemHasOneTurnInEachCycleAndTheOrderVaries() {
    List<Integer> stages = Collections.nCopies(20, 1);
    TurnSchedule.run(List.of(system("a", stages), system("b", stages)), 1);

    assertThat(IntStream.range(0, 20).mapToObj(i -> turns.get(2 * i) + turns.get(2 * i + 1)))
        .containsOnly("a1b1", "b1a1");
  }

  @Test
  void aSystemThatLeavesAStageEarlyWaitsForTheOthers() {
    TurnSchedule.run(List.of(system("a", List.of(1, 1, 1, 3)), system("b", List.of(2))), 1);

    assertThat(turns).containsExactly("a1", "a1", "a1", "b2", "a3");
  }
}
