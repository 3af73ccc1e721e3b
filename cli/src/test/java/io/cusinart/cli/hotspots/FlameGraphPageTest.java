package io.cusinart.cli.hotspots;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FlameGraphPageTest {

  @Test
  void thePageHasATitleAndAnotherColorForTheProgram(@TempDir Path folder) throws IOException {
    var graph = new FlameGraphPage();
    graph.add(
        List.of(
            new StackTraceElement("java.lang.Math", "pow", null, 1),
            new StackTraceElement("Shop", "price", null, 1),
            new StackTraceElement("io.cusinart.core.execution.Worker", "run", null, 1)),
        5);
    graph.write(folder.resolve("graph.html"));
    String page = Files.readString(folder.resolve("graph.html"));

    assertThat(page)
        .contains("<title>cusinart hotspots</title>", "Your program")
        .doesNotContain("Kernel");
    assertThat(page).as("the root is at the top").contains("let inverted = true;");
    assertThat(page).as("the runtime's call of the program").doesNotContain("execution.Worker");
    // The last three bits of a frame's key are its color.
    assertThat(Pattern.compile("(?m)^u\\((\\d+)").matcher(page).results())
        .extracting(each -> Integer.parseInt(each.group(1)) & 7)
        .containsExactly(5, 1);
  }
}
