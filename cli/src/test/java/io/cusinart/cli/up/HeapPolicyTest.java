package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeapPolicyTest {
  private final List<String> lines = new ArrayList<>();

  private static List<Long> heapsMib(HeapPolicy policy, long memoryMib, int nodes) {
    return IntStream.rangeClosed(1, nodes)
        .mapToObj(number -> policy.argumentsOf("node-" + number))
        .map(args ->
            args.isEmpty() ? memoryMib / 4 : Long.parseLong(args.getFirst().replaceAll("\\D", "")))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"24576, 1, 6144, 0", "24576, 3, 6144, 0", "24576, 24, 890, 1", "1024, 3, 170, 1"})
  void plannedNodesGetTheLargestEqualHeapsThatFitUpToTheDefault(
      long memoryMib, int nodes, long heapMib, int lineCount) {
    var policy = new HeapPolicy(memoryMib << 20, nodes, lines::add);

    assertThat(heapsMib(policy, memoryMib, nodes)).containsOnly(heapMib);
    assertThat(lines).hasSize(lineCount);
  }

  @Test
  void addedNodesShareTheRestAndRestartedOnesKeepTheirHeap() {
    var policy = new HeapPolicy(24_576L << 20, 3, lines::add);
    policy.expectNodes(8);

    List<Long> heaps = heapsMib(policy, 24_576, 9);

    assertThat(heaps.subList(3, 8)).allMatch(heap -> heap > 800);
    assertThat(heaps.stream().mapToLong(heap -> heap + HeapPolicy.OVERHEAD_MIB).sum())
        .isLessThan(24_576);
    assertThat(heapsMib(policy, 24_576, 9)).isEqualTo(heaps);
    assertThat(lines).hasSize(6).allMatch(line -> line.contains("--heap"));
  }

  @Test
  void nodesThatDoNotFitGetTheSmallestHeapAndAWarning() {
    var policy = new HeapPolicy(2_048L << 20, 24, lines::add);

    assertThat(heapsMib(policy, 2_048, 24)).containsOnly(HeapPolicy.MIN_HEAP_MIB);
    assertThat(lines).singleElement().asString().contains("do not fit");
  }

  @Test
  void dividedHeapDecidesTheCollector() {
    var commands =
        new NodeProcessCommands(List.of())
            .withHeaps(new HeapPolicy(4_096L << 20, 8, lines::add)::argumentsOf)
            .forNodes(1);

    assertThat(commands.command(new NodeSpec("a", 0, List.of(), Path.of("a"))).jvmArgs())
        .contains("-Xmx368m", "-XX:+UseSerialGC");
  }
}
