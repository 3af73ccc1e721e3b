package io.cusinart.cli.recipes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the examples and the cookbook, and makes whole programs of the cookbook's fragments. */
final class Manual {

  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  static final Path EXAMPLES = ROOT.resolve("examples");

  /** The programs around the fragments. A comment {@code // snippet: NAME} stands for each. */
  static final Path FRAMES = ROOT.resolve("cli/src/test/resources/recipes");

  static final Pattern PLACEHOLDER = Pattern.compile("// snippet: (\\S+)");

  private static final Path COOKBOOK = ROOT.resolve("docs/guide/cookbook.md");
  private static final Pattern SNIPPET =
      Pattern.compile("(?s)<!-- snippet: (\\S+) -->\n```java\n(.*?)```");
  private static final Pattern HEADING = Pattern.compile("(?m)^##+ (.*)");

  private Manual() {}

  /** Returns the paths of the Java files and projects below {@link #EXAMPLES}. */
  static List<String> examples() throws IOException {
    try (Stream<Path> top = Files.list(EXAMPLES);
        Stream<Path> tutorial = Files.list(EXAMPLES.resolve("tutorial"))) {
      return Stream.concat(top, tutorial)
          .filter(path -> path.toString().endsWith(".java") || Files.isDirectory(path))
          .map(path -> EXAMPLES.relativize(path).toString())
          .filter(name -> !name.startsWith(".") && !name.matches("tutorial(/target)?"))
          .toList();
    }
  }

  static List<String> headingsOfCookbook() throws IOException {
    return HEADING.matcher(Files.readString(COOKBOOK)).results().map(it -> it.group(1)).toList();
  }

  /** Returns the Java blocks of the cookbook by their names. */
  static Map<String, String> snippets() throws IOException {
    return SNIPPET
        .matcher(Files.readString(COOKBOOK))
        .results()
        .collect(Collectors.toMap(block -> block.group(1), block -> block.group(2)));
  }

  /** Returns the source of a frame with the cookbook's fragments and {@code Effects.java}. */
  static String assemble(String frame) throws IOException {
    Map<String, String> snippets = snippets();
    return PLACEHOLDER
            .matcher(Files.readString(FRAMES.resolve(frame)))
            .replaceAll(name ->
                Matcher.quoteReplacement(
                    Objects.requireNonNull(snippets.get(name.group(1)), name.group())))
        + Files.readString(FRAMES.resolve("Effects.java"));
  }
}
