package io.cusinart.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.node.memory.Allowance;
import io.cusinart.core.node.memory.MemoryReport;
import io.cusinart.core.node.memory.MemoryReport.Usage;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MemoryListTest {

  private static final long MIB = 1 << 20;

  private static MemoryReport report(String node, long leftBytes, long chatBytes) {
    return new MemoryReport(
        node,
        leftBytes,
        List.of(
            new Usage("chat", 0, chatBytes, 0, new Allowance(node, leftBytes, Long.MAX_VALUE)),
            new Usage("kvs", 30 * MIB, MIB / 2, 100 * MIB, new Allowance(node, leftBytes, MIB))));
  }

  @Test
  void eachServiceHasALineAboutItsFullestNode() {
    var list = new MemoryList(List.of(report("a", 200 * MIB, MIB), report("b", 40 * MIB, 0)));

    assertThat(list.summary())
        .containsExactly(
            "memory of chat: 1.0 MiB in buffers on a",
            "memory of kvs: 30.0 of 40.0 MiB stored, 0.5 MiB in buffers on b");
  }
}
