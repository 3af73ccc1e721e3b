package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class LayersPageTest {

  private static final Pattern NAME = Pattern.compile("`([a-z.]+)`");

  @Test
  void theArchitecturePageListsTheLayersThatAreEnforced() throws IOException {
    List<Set<String>> listed =
        Files.readAllLines(Path.of("..", "docs", "architecture.md")).stream()
            .dropWhile(line -> !line.startsWith("1. `core`"))
            .takeWhile(line -> !line.isEmpty())
            .flatMap(Pattern.compile(";")::splitAsStream)
            .map(LayersPageTest::packagesIn)
            .toList();

    assertThat(listed).isEqualTo(Layers.ORDER);
  }

  private static Set<String> packagesIn(String layer) {
    return NAME.matcher(layer)
        .results()
        .map(name -> name.group(1).equals("core") ? "" : name.group(1))
        .collect(Collectors.toSet());
  }
}
