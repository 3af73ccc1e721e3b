package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CollectorPolicyTest {

  private static final String SERIAL = "-XX:+UseSerialGC";

  @ParameterizedTest
  @CsvSource({
    "'', '', 2, false",
    "'', '', 1, true",
    "-Xmx1023m, '', 8, true",
    "'', -XX:MaxHeapSize=1073741823, 8, true",
    "-Xmx128m, -Xmx1G, 8, false",
    "-Da=b -XX:+UseZGC, -Xmx128m, 1, false",
    "'', -XX:+UseG1GC, 1, false",
    "-XX:+UseCompressedOops -XX:MaxGCPauseMillis=9, '', 1, true"
  })
  void smallNodesGetTheSerialCollectorUnlessTheUserChooses(
      String toolOptions, String argument, int processors, boolean serial) {
    assertThat(
            CollectorPolicy.arguments(
                List.of(argument), Map.of("JAVA_TOOL_OPTIONS", toolOptions), processors))
        .isEqualTo(serial ? List.of(SERIAL) : List.of());
  }

  @Test
  void largeNodesThatShareProcessorsGetTheSerialCollectorOnlyOnACrowdedMachine() {
    var spec = new NodeSpec("a", 0, List.of(), Path.of("a"));
    int processors = Runtime.getRuntime().availableProcessors();
    var commands = new NodeProcessCommands(List.of("-Xmx2g"));
    int most = CrowdedMachine.MAX_NODES_PER_PROCESSOR * processors;

    assertThat(commands.forNodes(most + 1).command(spec).jvmArgs()).contains(SERIAL);
    assertThat(commands.forNodes(most).plusArgs(List.of()).command(spec).jvmArgs().contains(SERIAL))
        .isEqualTo(processors < 2);
  }

  @ParameterizedTest
  @CsvSource({"-Xss1m, false", "-Xmx31g, false", "-Xmx32768m, true", "-XX:+UseZGC, true"})
  void largeHeapsAndZgcNeedFullPointers(String option, boolean full) {
    assertThat(CollectorPolicy.needsFullPointers(List.of(option))).isEqualTo(full);
  }

  @ParameterizedTest
  @CsvSource({
    "@, -XX:+UseG1GC, false",
    "@, -Dshop=a, true",
    "@, -XX:VMOptionsFile=more, false",
    "-XX:VMOptionsFile=, -XX:+UseZGC, false",
    "-XX:Flags=, +UseG1GC, false"
  })
  void fileOfOptionsMayChooseTheCollector(
      String prefix, String text, boolean serial, @TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("jvm.options"), text + "\r\n");

    assertThat(CollectorPolicy.arguments(List.of(prefix + file), Map.of(), 1))
        .isEqualTo(serial ? List.of(SERIAL) : List.of());
  }
}
