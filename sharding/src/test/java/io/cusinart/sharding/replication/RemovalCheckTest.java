package io.cusinart.sharding.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.internal.protocol.FileCheck;
import io.cusinart.sharding.replication.RemovalCheck.Failed;
import io.cusinart.sharding.replication.RemovalCheck.Passed;
import io.cusinart.sharding.replication.RemovalCheck.Running;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when member 1, which is intact, and member 2 can do without a third one. */
final class RemovalCheckTest {

  private static Optional<FileCheck> answer(int unchecked, String... damaged) {
    return Optional.of(new FileCheck(unchecked, List.of(damaged)));
  }

  private static RemovalCheck decide(Optional<FileCheck> second) {
    return RemovalCheck.of(Map.of(1L, answer(0), 2L, second));
  }

  @Test
  void removalWaitsForAllMembersThatStay() {
    assertThat(decide(Optional.empty())).isEqualTo(new Running(0));
    assertThat(decide(answer(3))).isEqualTo(new Running(3));
    assertThat(decide(answer(0))).isEqualTo(new Passed());
  }

  @Test
  void voterStaysWhileAnotherCannotRepairAFile() {
    assertThat(decide(answer(2, "a"))).isEqualTo(new Running(2));
    assertThat(decide(answer(0, "a", "b"))).isEqualTo(new Failed(2, "a"));
  }
}
