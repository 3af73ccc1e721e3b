package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CallBudgetTest {
  private static final long MIB = 1 << 20;

  private final CallBudget budget = new CallBudget(256 * MIB);
  private final CallBudget.Account flooded = budget.new Account();
  private final CallBudget.Account other = budget.new Account();

  @Test
  void floodStopsOnlyTheCallersOfItsActor() {
    flooded.add(16 * MIB);
    other.add(MIB);

    assertThat(flooded.hasRoom(false)).isFalse();
    assertThat(other.hasRoom(false)).isTrue();
    flooded.add(-2 * MIB);
    assertThat(flooded.hasRoom(false)).isTrue();
  }

  @Test
  void actorsMayQueueAQuarterOfTheHeap() {
    flooded.add(64 * MIB - 1);
    assertThat(flooded.hasRoom(true)).isTrue();

    flooded.add(1);
    assertThat(flooded.hasRoom(true)).isFalse();
  }
}
