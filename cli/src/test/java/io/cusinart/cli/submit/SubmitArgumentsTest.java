package io.cusinart.cli.submit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.admin.ReplayCommand;
import io.cusinart.cli.options.ClassPathOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The forms of {@code --lib}. In the command lines, {@code ~} stands for a temporary directory. */
final class SubmitArgumentsTest {
  @TempDir private Path directory;

  @BeforeEach
  void createFiles() throws IOException {
    for (String jar : List.of("lib/z.jar", "lib/a.jar", "more/m.jar", "dep.jar", "conf/c.jar")) {
      writeJar(jar, false);
    }
    // Libraries such as database drivers often have a Main-Class.
    writeJar("lib/driver.jar", true);
    writeJar("app.jar", true);
    Files.writeString(directory.resolve("lib/._a.jar"), "metadata");
    Files.writeString(directory.resolve("conf/application.conf"), "");
    Files.writeString(directory.resolve("conf/broken.jar"), "not a jar");
  }

  private void writeJar(String name, boolean runnable) throws IOException {
    var manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    if (runnable) {
      manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, "App");
    }
    Path jar = directory.resolve(name);
    Files.createDirectories(jar.resolveSibling(""));
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }

  private CommandSpec parse(Object command, String line) {
    var parser = new CommandLine(command).setStopAtPositional(command instanceof SubmitCommand);
    parser.parseArgs(
        Arrays.stream(line.split(" "))
            .map(word -> word.replace("~", directory + "/"))
            .toArray(String[]::new));
    return parser.getCommandSpec();
  }

  private String shorten(List<?> words) {
    return words.stream()
        .map(word -> word.toString().replace(directory + "/", ""))
        .collect(Collectors.joining(" "));
  }

  private String librariesOf(CommandSpec parsed) {
    return shorten(
        parsed.mixins().values().stream()
            .map(CommandSpec::userObject)
            .filter(ClassPathOption.class::isInstance)
            .flatMap(option -> ((ClassPathOption) option).entries().stream())
            .toList());
  }

  private String positionalsOf(CommandSpec parsed) {
    return shorten(
        parsed.positionalParameters().stream()
            .flatMap(each -> each.originalStringValues().stream())
            .toList());
  }

  @ParameterizedTest
  @CsvSource({
    "--lib ~lib A.java, lib/a.jar lib/driver.jar lib/z.jar, A.java",
    "--lib ~lib/* A.java, lib/a.jar lib/driver.jar lib/z.jar, A.java",
    "--lib=~lib/?.jar A.java, lib/a.jar lib/z.jar, A.java",
    "--lib ~lib/z.jar:~more/*::~lib A.java, lib/z.jar more/m.jar lib/a.jar lib/driver.jar, A.java",
    "--lib ~conf --lib ~dep.jar A.java, conf dep.jar conf/c.jar, A.java",
    "--lib ~lib/a.jar ~lib/z.jar -Da=b A.java x.jar, lib/a.jar lib/z.jar, A.java x.jar",
    "--lib ~lib/a.jar ~lib/driver.jar ~lib/z.jar A.java, lib/a.jar lib/driver.jar lib/z.jar, A.java",
    "--main C --lib ~lib/a.jar ~lib/driver.jar ~lib/z.jar ~app.jar x.jar, lib/a.jar lib/driver.jar lib/z.jar, app.jar x.jar",
    "--lib ~more/m.jar ~lib/driver.jar ~lib/a.jar ~lib/z.jar --at a:1 ~app.jar, more/m.jar lib/driver.jar lib/a.jar lib/z.jar, app.jar",
    "--lib ~app.jar ~dep.jar ~app.jar, app.jar dep.jar, app.jar",
    "--lib ~dep.jar ~app.jar ~A.java, dep.jar, app.jar A.java",
    "--lib ~more/m.jar ~app.jar --lib x.jar -Da=b y.jar, more/m.jar, app.jar --lib x.jar -Da=b y.jar",
    "--lib ~lib/a.jar ~lib/driver.jar A.java, lib/a.jar, lib/driver.jar A.java",
    "--main C --lib ~more/m.jar ~dep.jar x.jar, more/m.jar, dep.jar x.jar"
  })
  void librariesAreExpandedAndSeparatedFromTheProgram(
      String line, String libraries, String program) {
    CommandSpec parsed = parse(new SubmitCommand(), line);

    assertThat(librariesOf(parsed)).isEqualTo(libraries);
    assertThat(positionalsOf(parsed)).isEqualTo(program);
  }

  @Test
  void replayTakesAnExpandedWildcardToo() {
    CommandSpec parsed = parse(new ReplayCommand(), "--lib ~lib/a.jar ~lib/z.jar ~app.jar t-1-2");

    assertThat(librariesOf(parsed)).isEqualTo("lib/a.jar lib/z.jar app.jar");
    assertThat(positionalsOf(parsed)).isEqualTo("t-1-2");
  }

  @ParameterizedTest
  @CsvSource({
    "~lib/x*.jar, matches no jar",
    "~*/a.jar, only the last name",
    "~lib/[a, not a valid wildcard",
    "~conf/*, broken.jar is not",
    "~lib:~none, none is not: there is no such file"
  })
  void libraryThatDoesNotExistIsReported(String value, String message) {
    assertThatThrownBy(() -> librariesOf(parse(new SubmitCommand(), "--lib " + value + " A.java")))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining(message);
  }

  @Test
  void searchForTheFileKnowsAllOptionsOfTheCommand() {
    assertThat(new CommandLine(new SubmitCommand()).getCommandSpec().options())
        .filteredOn(option -> option.arity().min() > 0)
        .flatMap(option -> List.of(option.names()))
        .containsExactlyInAnyOrderElementsOf(SubmitArguments.OPTIONS_WITH_VALUE);
  }
}
