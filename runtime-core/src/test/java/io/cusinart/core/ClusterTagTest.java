package io.cusinart.core;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the unit tests of all modules have the tag {@code cluster} if they start nodes or
 * processes, so that {@code mvn -Pfast test} omits them.
 */
final class ClusterTagTest {
  private static final Pattern STARTS =
      Pattern.compile(
          "(?:Cusinart\\.(?:start|local|connect)|ClusterExtension\\.(?:local|processes)"
              + "|(?:LocalCluster|RunningNode|JavaProcess)\\.start|new ProcessBuilder)\\(");
  private static final Pattern TAGGED =
      Pattern.compile("^@Tag\\(\"(?:cluster|long)\"\\)", Pattern.MULTILINE);

  private record Source(String name, String text) {
    boolean isFixture() {
      return !name.endsWith("Test") && !name.endsWith("IT");
    }
  }

  @Test
  @Tag("slow")
  void unitTestsThatStartNodesOrProcessesAreTagged() throws IOException {
    List<Source> sources = readTestSources();
    // The examples in this class match the rule.
    assertThat(sources.removeIf(each -> each.name().equals("ClusterTagTest"))).isTrue();

    assertThat(untagged(sources)).as("classes that need @Tag(\"cluster\")").isEmpty();
  }

  @Test
  void theRuleFollowsFixtures() {
    var sources =
        List.of(
            new Source("Nodes", "Cusinart.local(3);"),
            new Source("Shop", "Nodes.open();"),
            new Source("ShopTest", "new Shop();"),
            new Source("TaggedTest", "@Tag(\"cluster\")\nnew Shop();"),
            new Source("ShopIT", "new Shop();"),
            new Source("PriceTest", "new ShopPrice();"));

    assertThat(untagged(sources)).containsExactly("ShopTest");
  }

  private static List<String> untagged(List<Source> sources) {
    Set<Source> starting = new HashSet<>();
    List<Source> found = sources.stream().filter(each -> matches(STARTS, each)).toList();
    while (!found.isEmpty()) {
      starting.addAll(found);
      found = usersOfFixtures(found, sources).filter(each -> !starting.contains(each)).toList();
    }
    return starting.stream()
        .filter(each -> each.name().endsWith("Test") && !matches(TAGGED, each))
        .map(Source::name)
        .sorted()
        .toList();
  }

  private static Stream<Source> usersOfFixtures(List<Source> used, List<Source> sources) {
    String names = used.stream().filter(Source::isFixture).map(Source::name).collect(joining("|"));
    if (names.isEmpty()) {
      return Stream.empty();
    }
    Pattern use =
        Pattern.compile("(?:new|extends) (?:N)\\b|\\b(?:N)\\.\\w+\\(".replace("N", names));
    return sources.stream().filter(each -> matches(use, each));
  }

  private static boolean matches(Pattern pattern, Source source) {
    return pattern.matcher(source.text()).find();
  }

  private static List<Source> readTestSources() throws IOException {
    var sources = new ArrayList<Source>();
    try (Stream<Path> modules = Files.list(Golden.root())) {
      for (Path folder : modules.map(module -> module.resolve("src/test/java")).toList()) {
        if (Files.isDirectory(folder)) {
          readFolder(folder, sources);
        }
      }
    }
    return sources;
  }

  private static void readFolder(Path folder, List<Source> sources) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        String name = file.getFileName().toString().replace(".java", "");
        sources.add(new Source(name, Files.readString(file)));
      }
    }
  }
}
