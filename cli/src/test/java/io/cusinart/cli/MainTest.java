package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigException;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.admin.RunCommand;
import io.cusinart.cli.console.CtlCommand;
import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import io.cusinart.cli.up.NodeProcessCommands;
import io.cusinart.core.console.ConfigurationView;
import io.cusinart.core.support.NodeVersion;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Errors of the command when it is called incorrectly: one line on stderr, and the right status.
 */
@Tag("slow")
final class MainTest extends CommandFixture {

  @Test
  void helpListsAllCommands() {
    assertThat(run("--help")).isZero();
    assertThat(out).contains("demo", "node", "up", "status", "tasks", "why", "run", "ca", "bench");
  }

  @Test
  void helpHasGroupsAndEndsWithExamples() {
    assertThat(run("--help")).isZero();
    assertThat(out)
        .containsSubsequence("Start a cluster:", "\n  up ", "Run programs:", "\n  submit ")
        .endsWith("  cusinart up --nodes 3\n  cusinart submit examples/App.java\n");
    for (String command : List.of("up", "submit")) {
      assertThat(run(command, "--help")).isZero();
      assertThat(out).contains("Examples:\n  cusinart " + command).doesNotContain("Run programs:");
    }
  }

  @Test
  void everyCommandHasHelp() {
    for (String command :
        new String[] {"demo", "node", "up", "status", "tasks", "why", "run", "ca"}) {
      assertThat(run(command, "--help")).as(command).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--version", "status --version", "log serve -V"})
  void everyCommandPrintsTheVersion(String command) {
    assertThat(run(command.split(" ", -1))).isZero();
    assertThat(out).isEqualTo("cusinart " + NodeVersion.current() + "\n");
  }

  @Test
  void malformedTaskIdIsMisuse() {
    assertThat(run("why", "42")).isEqualTo(2);
    assertThat(err).isEqualTo("cusinart why: a task id looks like t-1f2e3d-42 but this is [42]\n");
  }

  @Test
  void missingCommandIsMisuse() {
    assertThat(run()).isEqualTo(2);
    assertThat(err).isEqualTo("cusinart: a command is missing; see `cusinart --help`\n");
  }

  @Test
  void unknownOptionIsMisuse() {
    assertThat(run("demo", "--color")).isEqualTo(2);
    assertThat(err)
        .isEqualTo("cusinart demo: Unknown option: '--color'; see `cusinart demo --help`\n");
  }

  @Test
  void numberOutOfRangeIsMisuseAndTheErrorNamesTheLimits() {
    assertThat(run("demo", "--nodes", "17")).isEqualTo(2);
    assertThat(err).isEqualTo("cusinart demo: --nodes must be 1 to 16 but is 17\n");
  }

  @Test
  void demoBelowItsSmallestNumberIsMisuse() {
    assertThat(run("demo", "--below", "10")).isEqualTo(2);
    assertThat(err).isEqualTo("cusinart demo: --below must be 1000 to 1000000000 but is 10\n");
  }

  @Test
  void invalidNodeNameIsMisuse() {
    assertThat(run("node", "--name", "a b")).isEqualTo(2);
    assertThat(err).contains("node name must be 1 to 64", "[a b]");
  }

  @Test
  void malformedSeedIsMisuse() {
    assertThat(run("node", "--name", "a", "--seed", "nowhere")).isEqualTo(2);
    assertThat(err).contains("HOST:PORT", "[nowhere]");
  }

  @Test
  void malformedAddressIsMisuse() {
    assertThat(run("status", "--at", "nowhere")).isEqualTo(2);
    assertThat(err).contains("an address is HOST:PORT", "[nowhere]").hasLineCount(1);
  }

  @Test
  void statusOfADirectoryWithoutAClusterFailsWithTheCure(@TempDir Path directory) {
    assertThat(run("status", "--dir", directory.toString())).isEqualTo(1);
    assertThat(err).contains("cluster.json", "is `up` running with --dir");
    assertThat(err).hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "status --dir DIR",
        "kvs get key --dir DIR",
        "ctl --dir DIR help",
        "drill kill --dir DIR",
        "up --again node-1 --dir DIR",
        "submit --dir DIR ../examples/App.java"
      })
  void commandReportsThatUpWasKilled(String command, @TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("cluster.json"), "{\"pid\": 2147483647, \"nodes\": []}");
    String[] words = command.split(" ", -1);
    words[List.of(words).indexOf("DIR")] = directory.toString();

    assertThat(run(words)).isEqualTo(1);
    assertThat(err).contains("an `up` that was killed (pid 2147483647)").hasLineCount(1);
  }

  private int runFailing(RuntimeException thrown) {
    Callable<Integer> failing =
        () -> {
          throw thrown;
        };
    var spec = CommandLine.Model.CommandSpec.wrapWithoutInspection(failing).name("cusinart x");
    var errors = new StringWriter();
    var writer = new PrintWriter(errors, true);
    int status = Main.configure(new CommandLine(spec), writer, writer).execute();
    err = errors.toString();
    return status;
  }

  /** Fails if only known exceptions are reported in one line: others would print a stack trace. */
  @Test
  void unexpectedExceptionIsReportedInOneLineWithAHint() {
    assertThat(runFailing(new IllegalStateException("the first line\nthe second"))).isEqualTo(1);
    assertThat(err)
        .isEqualTo(
            "cusinart x: unexpected IllegalStateException: the first line the second;"
                + " set CUSINART_OPTS=-Dcusinart.log.level=DEBUG for details\n");
  }

  @Test
  void unreadableSettingIsMisuse() {
    assertThat(runFailing(new ConfigException.BadValue("cusinart.node.port", "not a number")))
        .isEqualTo(2);
    assertThat(err).contains("cusinart.node.port", "CUSINART_OPTS").hasLineCount(1);
  }

  @Test
  void changeWithUnknownOutcomeHasItsOwnExitStatus() {
    assertThat(runFailing(new RuntimeFailure.Unavailable("later", Duration.ZERO))).isEqualTo(1);
    assertThat(runFailing(new RuntimeFailure.Indeterminate("look"))).isEqualTo(3);
    assertThat(RunCommand.statusOf("Completed")).isZero();
    assertThat(RunCommand.statusOf("Rejected")).isEqualTo(1);
    assertThat(RunCommand.statusOf("Unknown")).isEqualTo(3);
    String set = "set Health::Failures 7 --all-nodes";
    assertThat(CtlCommand.statusOf(set, refusal("invalid"))).isEqualTo(1);
    assertThat(CtlCommand.statusOf(set, refusal("a: no", "b: in any words"))).isEqualTo(3);
    assertThat(CtlCommand.statusOf("get Health::Failures --all-nodes", refusal("a: no", "b: 7")))
        .isEqualTo(1);
  }

  private static ConfigurationView refusal(String... lines) {
    return new ConfigurationView(ConfigurationView.Kind.REFUSED, List.of(lines));
  }

  @Test
  void argumentThatCouldNotBeDecodedIsRejected() {
    assertThat(run("state", "set", "town", "\"K\uFFFD\uFFFDln\"")).isEqualTo(2);
    assertThat(err).contains("LC_ALL=C.UTF-8").hasLineCount(1);
  }

  @Test
  void argumentThatBeginsWithAnAtSignIsPlainText() {
    assertThat(run("ctl", "--dir", "@none")).isEqualTo(1);
    assertThat(err).contains("@none").hasLineCount(1);
  }

  /** Fails if a writer of the command formats numbers by the locale, with other digits. */
  @ParameterizedTest
  @ValueSource(strings = {"fa-IR", "ar-EG", "th-TH-u-ca-buddhist-nu-thai", "tr-TR"})
  void numbersAreFormattedAlikeInEveryLocale(String language) {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag(language));
    try {
      var written = new StringWriter();
      var writer = new PrintWriter(written);
      var line = Main.configure(new CommandLine(new Main()), writer, writer);
      line.getOut().printf("%d %.1f%n", 1234, 0.5);
      NodeSpec node = new NodeSpec("node-1", 25, List.of(), Path.of("d"));
      var commands = new NodeProcessCommands(List.of());
      commands.command(node);

      assertThat(written).hasToString("1234 0.5\n");
      assertThat(commands.command(node).commandLine())
          .contains("-Dcusinart.cluster.form-after=10000ms")
          .allMatch(word -> word.matches("\\p{ASCII}*"));
    } finally {
      Locale.setDefault(before);
    }
  }
}
