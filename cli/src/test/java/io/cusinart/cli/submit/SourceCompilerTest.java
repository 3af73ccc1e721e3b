package io.cusinart.cli.submit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SourceCompilerTest {
  private final StringWriter messages = new StringWriter();
  @TempDir private Path sources;
  @TempDir private Path classes;

  private Path write(String name, String text) throws IOException {
    Path file = sources.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  private Optional<List<String>> compile(Path source) throws IOException {
    return new SourceCompiler(source, List.of(), classes, new PrintWriter(messages)).compile();
  }

  private List<String> build() throws IOException {
    try (Stream<Path> files = Files.walk(classes)) {
      return files.filter(Files::isRegularFile).map(each -> "" + classes.relativize(each)).toList();
    }
  }

  @Test
  void fileWithAnotherNameThanItsPublicClassStartsWithItsFirstClass() throws IOException {
    write("Main.java", "public class Main { class OfTheOriginal {} }");
    Path copy = write("Main (1).java", "public class Main extends Base {} class Base {}");

    assertThat(compile(copy)).as("%s", messages).contains(List.of("Main", "Base"));
    assertThat(build()).containsExactlyInAnyOrder("Main.class", "Base.class");
    assertThat(messages.toString()).isEmpty();
  }

  @Test
  void classThatIsNamedLikeItsFileComesFirst() throws IOException {
    Path main = write("p/Job.java", "package p; class Z {} public class Job {} class A {}");

    assertThat(compile(main)).contains(List.of("p.Job", "p.A", "p.Z"));
  }

  @Test
  void buildHasTheSourcesAndResourcesThatTheProgramNames() throws IOException {
    Path main =
        write(
            "a/b/Main.java",
            """
            package a.b;
            class Main {
              Object[] all = {new c.Helper(), Main.class.getResource("near.txt")};
              Main() throws Exception { Class.forName("c.Plugin"); }
            }
            """);
    Files.writeString(write("c/Helper.java", ""), "package c;\r\npublic class Helper {}", UTF_16);
    write(
        "c/Plugin.java", "package c; class Plugin { Object o = getClass().getResource(\"/r\"); }");
    write("c/Provider.java", "package c; public class Provider {}");
    write("META-INF/services/java.lang.Runnable", "c.Provider # the only one\r\n");
    for (String other :
        List.of(
            "a/b/near.txt", "r", "application.conf", "secret", "c/Bad.java", "module-info.java")) {
      write(other, "?");
    }

    assertThat(compile(main)).as("%s", messages).contains(List.of("a.b.Main"));
    assertThat(build())
        .containsExactlyInAnyOrder(
            "a/b/Main.class",
            "c/Helper.class",
            "c/Plugin.class",
            "c/Provider.class",
            "META-INF/services/java.lang.Runnable",
            "a/b/near.txt",
            "r",
            "application.conf");
    assertThat(messages.toString()).isEmpty();
  }

  @Test
  void computedNamesAreReportedOnlyIfTheTreeHasOtherFiles() throws IOException {
    Path main =
        write(
            "Main.java",
            "package elsewhere; class Main { Object f(String n) throws Exception { return Class.forName(n).getResource(n); } }");

    assertThat(compile(main)).isPresent();
    assertThat(messages.toString()).isEmpty();

    write("Plugin.java", "class Plugin {}");
    write("data.txt", "");

    assertThat(compile(main)).isPresent();
    assertThat(messages.toString()).hasLineCount(2).contains("Name.class", "add --lib " + sources);
  }

  @ParameterizedTest
  @CsvSource({"int named, 21", "int _, 22"})
  void compilesForTheOldestReleaseThatHasWhatTheProgramUses(String variable, int release)
      throws IOException {
    write("Helper.java", "class Helper { void f() { %s = 1; } }".formatted(variable));
    Path main =
        write("Main.java", "class Main { Helper helper; io.cusinart.api.TaskContext task; }");

    assertThat(
            new SourceCompiler(main, List.of(), classes, new PrintWriter(messages), 21).compile())
        .contains(List.of("Main"));

    assertThat(ClassFile.of().parse(classes.resolve("Main.class")).majorVersion())
        .isEqualTo(ClassFile.JAVA_21_VERSION + release - 21);
    assertThat(messages.toString()).isEmpty();
  }

  @Test
  void errorInAnotherSourceNamesThatFile() throws IOException {
    Files.writeString(write("Helper.java", ""), "class Helper { char c = 'é'; }", ISO_8859_1);

    assertThat(compile(write("Main.java", "class Main { Helper helper; }"))).isEmpty();
    assertThat(messages.toString()).contains("Helper.java", "save it as UTF-8");
  }

  @Test
  void unrelatedSourceWithTheNameOfAnImportedClassIsIgnored() throws IOException {
    write("Random.java", "void main() {}");

    assertThat(compile(write("Main.java", "void main() { new Random().nextInt(); }"))).isPresent();
    assertThat(build()).containsExactly("Main.class");
    assertThat(messages.toString()).hasLineCount(1).contains("Random.java", "unlike under java");
  }
}
