package io.cusinart.core.services;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {

  private final MemoryBudget budget = MemoryBudget.ofHeap(6_400);

  @Test
  void portsShareOneLimitButEachKeepsASmallPart() {
    assertThat(budget.buffers("kvs").tryReserve(1_600)).isTrue();
    assertThat(budget.buffers("kvs").tryReserve(1)).isFalse();
    assertThat(budget.buffers("log").availableBytes()).isEqualTo(100);
    assertThat(budget.buffers("log").tryReserve(101)).isFalse();
    assertThat(budget.buffers("log").tryReserve(100)).isTrue();

    budget.buffers("kvs").release(1_600);

    assertThat(budget.buffers("log").tryReserve(1_500)).isTrue();
    assertThat(budget.buffers("log").usedBytes()).isEqualTo(1_600);
  }
}
