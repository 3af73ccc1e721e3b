package io.cusinart.samples.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every Java block of the README and of the manual is a region of a source that is compiled and
 * run: {@code <!-- snippet: CLASS#NAME -->} above the block names it, {@code // tag::NAME} and
 * {@code // end::NAME} mark it. The two are equal but for indentation. A snippet in the Javadoc
 * names its region by the attribute {@code id="CLASS-NAME"}.
 */
class GuideSnippetsTest {

  /** Where such sources are. */
  private static final List<String> GUIDES =
      List.of(
          "samples/src/test/java/io/cusinart/samples/guide",
          "samples/src/main/java/io/cusinart/samples/greeting",
          "samples/src/main/java/io/cusinart/samples/counter",
          "samples/src/test/java/io/cusinart/samples/greeting",
          "runtime-core/src/test/java/io/cusinart/core",
          "ddata-state/src/test/java/io/cusinart/state/guide",
          "dataflow/src/test/java/io/cusinart/dataflow/guide",
          "file-store/src/test/java/io/cusinart/files",
          "examples",
          "examples/spring-boot/src/main/java/shop",
          "kvs-sample/src/test/java/io/cusinart/kvs/guide",
          "commit-log/src/test/java/io/cusinart/log/guide",
          "sharding/src/test/java/io/cusinart/sharding/guide");

  private static final Pattern MARKER = Pattern.compile("<!-- snippet: (\\S+)#(\\S+) -->");

  private static final Pattern JAVADOC_SNIPPET =
      Pattern.compile("\\{@snippet id=\"(\\w+)-(\\S+)\" :\n");

  /** A Java block, and the line above it that is not empty. */
  private record Block(String document, int line, String above, List<String> code) {

    @Override
    public String toString() {
      return document + ":" + line;
    }
  }

  // Turns red when a character of a block is changed, and when a marker is taken away.
  @Test
  void everyJavaBlockIsARegionOfATestedSource() throws IOException {
    List<Path> documents = documents();

    assertThat(documents).hasSizeGreaterThan(1);
    for (Path document : documents) {
      for (Block block : blocks(document.toString(), Files.readAllLines(document))) {
        assertThat(String.join("\n", flushLeft(block.code())))
            .as("the block at %s", block)
            .isEqualTo(String.join("\n", flushLeft(sourceOf(block))));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "api/overview.html",
        "runtime-api/src/main/java/io/cusinart/api/ComputationCost.java",
        "runtime-api/src/main/java/io/cusinart/api/DistributedComputation.java",
        "runtime-api/src/main/java/io/cusinart/api/ExecutionEngine.java",
        "runtime-api/src/main/java/io/cusinart/api/JobOptions.java",
        "runtime-api/src/main/java/io/cusinart/api/Options.java",
        "runtime-api/src/main/java/io/cusinart/api/TaskContext.java",
        "runtime-api/src/main/java/io/cusinart/api/TaskHandle.java",
        "runtime-api/src/main/java/io/cusinart/api/state/StateManager.java",
        "runtime-core/src/main/java/io/cusinart/core/Cusinart.java",
        "dataflow/src/main/java/io/cusinart/dataflow/Dataset.java"
      })
  void theExampleInTheJavadocIsARegionOfATestedSource(String file) throws IOException {
    String text = Files.readString(root().resolve(file));
    Matcher snippet = JAVADOC_SNIPPET.matcher(text);

    assertThat(snippet.find()).as("%s has an example", file).isTrue();
    List<String> code = flushLeft(region(source(snippet.group(1)), snippet.group(2)));
    assertThat(text.substring(snippet.end()).replaceAll("(?m)^ \\* ?", ""))
        .startsWith(String.join("\n", code) + "\n}\n");
  }

  /** Turns red when a figure is changed in one of the two places. */
  @Test
  void theFiguresOfTheReadmeAreThoseOfTheComparison() throws IOException {
    List<String> figures =
        Files.readAllLines(root().resolve("README.md")).stream()
            .filter(line -> line.matches("\\| .*( \\| [0-9–][^|]*){3,} \\|"))
            .toList();

    assertThat(figures).isNotEmpty();
    assertThat(Files.readAllLines(root().resolve("docs/comparison.md"))).containsAll(figures);
  }

  @Test
  void theExamplesOfTheReadmeCompileWhenPastedIntoItsProgram(@TempDir Path directory)
      throws IOException {
    List<Block> blocks = blocks("README.md", Files.readAllLines(root().resolve("README.md")));
    var program = new ArrayList<>(blocks.getFirst().code());
    // The last two lines close the try block and the main method.
    // The other blocks belong to files of their own.
    blocks.stream()
        .filter(block -> block.above().contains("JavadocExamplesTest#"))
        .forEach(block -> program.addAll(program.size() - 2, block.code()));
    Path source = Files.write(directory.resolve("App.java"), program);
    var errors = new ByteArrayOutputStream();

    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                errors,
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                source.toString());

    assertThat(status).as("%s", errors.toString(Charset.defaultCharset())).isZero();
  }

  @Test
  void aBlockWithoutAMarkerIsRefused() {
    Block bare = blocks("x.md", List.of("text", "", "```java", "int i;", "```")).getFirst();

    assertThatThrownBy(() -> sourceOf(bare))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("x.md:3");
  }

  @Test
  void indentationIsNoDifference() {
    assertThat(flushLeft(List.of("    if (a) {", "      b();", "    }", "")))
        .isEqualTo(List.of("if (a) {", "  b();", "}"));
  }

  private static List<Path> documents() throws IOException {
    var documents = new ArrayList<>(List.of(root().resolve("README.md")));
    for (String folder : List.of("docs", "docs/guide")) {
      try (Stream<Path> pages = Files.list(root().resolve(folder))) {
        pages.filter(path -> path.toString().endsWith(".md")).sorted().forEach(documents::add);
      }
    }
    return documents;
  }

  /** The directory with the launcher: tests run in that of their module. */
  private static Path root() {
    Path directory = Path.of("").toAbsolutePath();
    while (directory != null && !Files.exists(directory.resolve("cusinart"))) {
      directory = directory.getParent();
    }
    if (directory == null) {
      throw new IllegalStateException("the tests must run below the project's directory");
    }
    return directory;
  }

  private static List<Block> blocks(String document, List<String> lines) {
    var blocks = new ArrayList<Block>();
    String above = "";
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (line.equals("```java")) {
        int end =
            lines.subList(i, lines.size()).stream().map(String::strip).toList().indexOf("```");
        assertThat(end).as("the end of the block at %s:%d", document, i + 1).isPositive();
        blocks.add(new Block(document, i + 1, above, lines.subList(i + 1, i + end)));
        i += end;
      } else if (!line.isEmpty()) {
        above = line;
      }
    }
    return blocks;
  }

  private static List<String> sourceOf(Block block) {
    Matcher marker = MARKER.matcher(block.above());
    assertThat(marker.matches())
        .as("the block at %s has a snippet marker above it", block)
        .isTrue();
    return region(source(marker.group(1)), marker.group(2));
  }

  private static Path source(String name) {
    return GUIDES.stream()
        .map(guide -> root().resolve(guide).resolve(name + ".java"))
        .filter(Files::exists)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no guide has the class " + name));
  }

  private static List<String> region(Path source, String name) {
    try {
      List<String> lines = Files.readAllLines(source);
      List<String> stripped = lines.stream().map(String::strip).toList();
      int from = stripped.indexOf("// tag::" + name);
      int to = stripped.indexOf("// end::" + name);
      assertThat(from).as("tag::%s in %s", name, source).isNotNegative();
      assertThat(to).as("end::%s after its tag in %s", name, source).isGreaterThan(from);
      return lines.subList(from + 1, to);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + source + ", which a document names", e);
    }
  }

  /** Without what all lines are indented by, and without empty lines at either end. */
  // A last line that is empty would count as not indented at all.
  private static List<String> flushLeft(List<String> lines) {
    return String.join("\n", lines).stripTrailing().stripIndent().strip().lines().toList();
  }
}
