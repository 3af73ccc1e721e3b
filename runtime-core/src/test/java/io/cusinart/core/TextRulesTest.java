package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks in the sources of all modules that text read by programs does not depend on the locale. In
 * 99 locales of the JDK, {@code "%d".formatted(1)} returns another digit than 1, so a file written
 * that way could not be read again.
 */
final class TextRulesTest {

  private static final Path MAIN = Path.of("src", "main", "java");
  private static final int DEEPEST_MODULE = 6;

  /** The TOML parser reports some reasons only in its message, which exists only in English. */
  private static final String EXEMPTED =
      "runtime-core/src/main/java/io/cusinart/core/settings/TomlParser.java: compares the message";

  /** Files with known violations. The list only gets shorter. */
  private static final Path OPEN = Path.of("src", "test", "resources", "text-rules-open.txt");

  private static List<Path> modules() throws IOException {
    try (Stream<Path> all =
        Files.find(Golden.root(), DEEPEST_MODULE, (path, _) -> path.endsWith(MAIN))) {
      return all.filter(each -> !each.toString().contains("/target/")).sorted().toList();
    }
  }

  private static List<String> withoutLines(List<String> places) {
    return places.stream().map(each -> each.replaceFirst(":[0-9]+", "")).toList();
  }

  @Test
  @Tag("slow")
  void textForProgramsDoesNotDependOnTheLocale() throws IOException {
    var violations = new ArrayList<String>();
    for (Path module : modules()) {
      withoutLines(TextRules.findViolations(module))
          .forEach(each -> violations.add(Golden.root().relativize(module) + "/" + each));
    }
    List<String> open = Files.readAllLines(OPEN);
    violations.removeIf(each -> each.startsWith(EXEMPTED) || open.contains(each.split(":", 2)[0]));

    assertThat(modules()).hasSizeGreaterThanOrEqualTo(8);
    assertThat(violations).isEmpty();
  }

  @Test
  void everyKindOfLocaleDependenceIsDetected() throws IOException {
    Path mutants = Path.of("src", "test", "java", "io", "cusinart", "mutant", "settings");

    assertThat(withoutLines(TextRules.findViolations(mutants)))
        .containsExactly(
            "DependsOnLanguage.java: formatted without Locale.ROOT",
            "DependsOnLanguage.java: format without Locale.ROOT",
            "DependsOnLanguage.java: printf without Locale.ROOT",
            "DependsOnLanguage.java: toLowerCase without Locale.ROOT",
            "DependsOnLanguage.java: DateTimeFormatter.ofPattern without Locale.ROOT",
            "DependsOnLanguage.java: defaultCharset depends on the machine; name the charset",
            "DependsOnLanguage.java: compares the message of an exception, which may be"
                + " translated; use its class",
            "DependsOnLanguage.java: compares the message of an exception, which may be"
                + " translated; use its class");
  }
}
