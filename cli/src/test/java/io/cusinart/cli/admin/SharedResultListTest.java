package io.cusinart.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.internal.blocks.BlockUsage;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SharedResultListTest {

  private static final long MIB = 1 << 20;

  @Test
  void onlyWorkersThatHaveHadResultsGetALine() {
    var list =
        new SharedResultList(
            List.of(
                new BlockUsage("a", 0, 0, 0, 0),
                new BlockUsage("b", MIB / 2, 2 * MIB, 3 * MIB, 4 * MIB)));

    assertThat(list.summary())
        .containsExactly(
            "shared results on b: 0.5 MiB in memory, 2.0 MiB on disk; since its start 3.0 MiB spilled, 4.0 MiB fetched");
  }
}
