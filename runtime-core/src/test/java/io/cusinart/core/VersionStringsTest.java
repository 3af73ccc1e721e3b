package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Finds the places where a release has missed the project's version. */
final class VersionStringsTest {

  private static final String NUMBER = "[0-9]+\\.[0-9]+\\.[0-9]+(?:-SNAPSHOT)?";

  /** The texts that precede the project's version. Every snapshot version is the project's too. */
  private static final List<String> CONTEXTS =
      List.of(
          "<groupId>io\\.cusinart</groupId>\\s*<artifactId>[\\w-]+</artifactId>\\s*<version>",
          "io\\.cusinart:[\\w-]+:",
          "\\bcusinart[- :]",
          "newTag: \"?",
          "[Tt]he version is ",
          "(?<![0-9.])(?=[0-9.]+-SNAPSHOT)");

  private static final Pattern VERSION =
      Pattern.compile("(?:" + String.join("|", CONTEXTS) + ")(" + NUMBER + ")");

  /** Folders without sources. */
  private static final Pattern SKIPPED = Pattern.compile("target|cusinart-.*|\\..*");

  private static List<String> versionsIn(String text) {
    return VERSION.matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static String projectVersion() throws IOException {
    return versionsIn(Files.readString(Golden.root().resolve("bom/pom.xml"))).getFirst();
  }

  /** Returns the poms, manifests and pages, except for those that name earlier versions. */
  private static List<Path> filesIn(Path folder) throws IOException {
    var files = new ArrayList<Path>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path each : entries.sorted().toList()) {
        String name = String.valueOf(each.getFileName());
        if (Files.isDirectory(each) && !SKIPPED.matcher(name).matches()) {
          files.addAll(filesIn(each));
        } else if (name.matches("pom\\.xml|Dockerfile|.*\\.(md|yaml)")
            && !name.matches("CHANGELOG\\.md|upgrading\\.md")) {
          files.add(each);
        }
      }
    }
    return files;
  }

  @Test
  void everyFileNamesTheVersionOfTheBom() throws IOException {
    var found = new ArrayList<String>();
    for (Path file : filesIn(Golden.root())) {
      versionsIn(Files.readString(file))
          .forEach(version -> found.add(Golden.root().relativize(file) + " " + version));
    }
    String expected = " " + projectVersion();

    assertThat(found).hasSizeGreaterThan(30);
    assertThat(found.stream().filter(each -> !each.endsWith(expected)))
        .as("files with another version than%s", expected)
        .isEmpty();
  }

  @Test
  void changelogHasTheUnreleasedChangesAndThenARowAndASectionForEachRelease() throws IOException {
    List<String> rows = changelogLines("| [");
    List<String> headings = changelogLines("## ");
    assertThat(headings).startsWith("## Releases", "## Unreleased");
    List<String> sections = headings.subList(2, headings.size());

    assertThat(rows).isNotEmpty().hasSameSizeAs(sections);
    for (int i = 0; i < rows.size(); i++) {
      int release = rows.size() - i;
      assertThat(rows.get(i)).startsWith("| [" + release + "](#release-" + release + ") |");
      assertThat(sections.get(i)).isEqualTo("## Release " + release);
    }
  }

  @Test
  void newestReleaseHasADateAndTheVersionOfTheBomAndAllOthersAlsoACommit() throws IOException {
    List<String> rows = changelogLines("| [");

    // The released commit cannot contain its own hash.
    assertThat(rows.getFirst())
        .containsPattern("\\) \\| [0-9-]{10} ")
        .containsPattern("`cusinart " + Pattern.quote(projectVersion()) + "\\+[0-9a-f]{8}`");
    assertThat(rows.stream().skip(1))
        .allMatch(Pattern.compile("\\| [0-9-]{10} [0-9:]{5} \\| [0-9a-f]{8} \\|").asPredicate());
  }

  private static List<String> changelogLines(String prefix) throws IOException {
    return Files.readAllLines(Golden.root().resolve("CHANGELOG.md")).stream()
        .filter(line -> line.startsWith(prefix))
        .toList();
  }

  @Test
  void onlyVersionsOfTheProjectAreFound() {
    assertThat(versionsIn("cusinart-1.2.3.tar.gz, junit 6.1.3, 127.0.0.1, at 10.0.1-SNAPSHOT"))
        .containsExactly("1.2.3", "10.0.1-SNAPSHOT");
  }
}
