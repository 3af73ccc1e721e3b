package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Rules for names and first sentences, over the main sources of all modules. Each rule is also run
 * on a source made to break it.
 */
final class VocabularyTest {

  private static final Pattern CLAUSE_AS_SUBJECT =
      Pattern.compile("/\\*\\*[\\s*]*((?:What|Who|Whom|Whose|Whoever|Whether|How|The same)\\b.*)");

  private static final Pattern DIRECT_TYPE =
      Pattern.compile(
          "^(?:public |final |abstract |sealed |non-sealed )*(?:class|record|enum|@?interface) (\\w+)",
          Pattern.MULTILINE);

  private static final Pattern ANY_TYPE = Pattern.compile("\\b(?:class|record|interface) (\\w+)");

  /** Samples have a package each, as small as it may be. */
  private static final String SAMPLES = "io.cusinart.samples.";

  /** The package of the smallest example project. */
  private static final String EXAMPLE = "app";

  /** Packages whose only type is API: programs import it from there. */
  private static final Set<String> PACKAGES_OF_ONE_API_TYPE =
      Set.of(
          "io.cusinart.core.configuration",
          "io.cusinart.spring",
          "io.cusinart.testkit.certificates",
          "io.cusinart.testkit.poison",
          "io.cusinart.testkit.report",
          "io.cusinart.testkit.state");

  /** The conventional name of the class that a command starts. */
  private static final String MAIN = "Main";

  private record Source(Path file, String text) {

    String packageName() {
      var matcher = Pattern.compile("^package ([\\w.]+);", Pattern.MULTILINE).matcher(text);
      return matcher.find() ? matcher.group(1) : "";
    }
  }

  private static List<Source> sources;

  @BeforeAll
  static void readMainSources() throws IOException {
    sources = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root())) {
      for (Path file : files.filter(VocabularyTest::isMainSource).sorted().toList()) {
        sources.add(new Source(file, Files.readString(file)));
      }
    }
  }

  private static boolean isMainSource(Path file) {
    String path = root().relativize(file).toString();
    return path.contains("src/main/java") && path.endsWith(".java");
  }

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(here.resolve("runtime-api"))) {
      here = Objects.requireNonNull(here.getParent(), "these tests run inside the project");
    }
    return here;
  }

  private static List<String> clausesAsSubjects(List<Source> sources) {
    return sources.stream()
        .flatMap(source ->
            CLAUSE_AS_SUBJECT
                .matcher(source.text())
                .results()
                .map(match -> source.file().getFileName() + ": " + match.group(1)))
        .toList();
  }

  private static List<String> sharedNames(List<Source> sources) {
    var owners = new TreeMap<String, Set<String>>();
    for (Source source : sources) {
      DIRECT_TYPE
          .matcher(source.text())
          .results()
          .forEach(match ->
              owners
                  .computeIfAbsent(match.group(1), name -> new TreeSet<>())
                  .add(source.packageName()));
    }
    return owners.entrySet().stream()
        .filter(each -> each.getValue().size() > 1 && !each.getKey().equals(MAIN))
        .map(each -> each.getKey() + " in " + each.getValue())
        .toList();
  }

  private static List<String> vagueNames(List<Source> sources) {
    return sources.stream()
        .flatMap(source ->
            ANY_TYPE
                .matcher(source.text())
                .results()
                .map(match -> match.group(1))
                .filter(name -> name.equals("Surroundings") || name.equals("Sources"))
                .map(name -> source.file().getFileName() + ": " + name))
        .toList();
  }

  private static List<String> packagesOfOneType(List<Source> sources) {
    var counts = new TreeMap<String, Integer>();
    sources.stream()
        .filter(source -> !source.file().endsWith("package-info.java"))
        .forEach(source -> counts.merge(source.packageName(), 1, Integer::sum));
    return counts.entrySet().stream()
        .filter(each -> each.getValue() == 1)
        .map(each -> each.getKey())
        .filter(name -> !PACKAGES_OF_ONE_API_TYPE.contains(name))
        .filter(name -> !name.startsWith(SAMPLES) && !name.equals(EXAMPLE))
        .toList();
  }

  @Test
  void javadocOpensWithANounPhraseOrAVerb() {
    assertThat(clausesAsSubjects(sources)).isEmpty();
  }

  @Test
  void topLevelTypesOfAllModulesHaveDifferentSimpleNames() {
    assertThat(sharedNames(sources)).isEmpty();
  }

  @Test
  void noTypeIsNamedSurroundingsOrSources() {
    assertThat(vagueNames(sources)).isEmpty();
  }

  @Test
  void packagesWithoutApiHaveMoreThanOneType() {
    assertThat(packagesOfOneType(sources)).isEmpty();
  }

  @Test
  void sourcesMadeToBreakTheRulesAreFound() {
    var broken =
        List.of(
            new Source(Path.of("A.java"), "package a;\n/**\n * What a node\n */\nclass A {}\n"),
            new Source(Path.of("A.java"), "package b;\nclass A { record Sources() {} }\n"));

    assertThat(clausesAsSubjects(broken)).containsExactly("A.java: What a node");
    assertThat(sharedNames(broken)).containsExactly("A in [a, b]");
    assertThat(vagueNames(broken)).containsExactly("A.java: Sources");
    assertThat(packagesOfOneType(broken)).containsExactly("a", "b");
  }
}
