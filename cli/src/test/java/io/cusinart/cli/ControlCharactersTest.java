package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.cli.options.ProgramFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Commands pass no control sequences to a terminal, except their own. */
final class ControlCharactersTest extends CommandFixture {

  private static final String COLORED = "\u001b[31mred\u009b0m\u007f";
  private static final String MASKED = "?[31mred?0m?";

  private final StringWriter written = new StringWriter();
  private final PrintWriter writer = new PrintWriter(written);
  private final CommandLine command = Main.configure(new CommandLine(new Main()), writer, writer);

  @Test
  void everyWayToPrintMasksAllButTabsAndLineEnds() {
    for (PrintWriter each : new PrintWriter[] {command.getOut(), command.getErr()}) {
      written.getBuffer().setLength(0);

      each.println(COLORED);
      each.printf("%s\t漢\r\n", COLORED);
      each.print(COLORED.toCharArray());
      each.append('\u0007').append("over\rwritten");

      assertThat(written).hasToString("%1$s\n%1$s\t漢\r\n%1$s?over?written".formatted(MASKED));
    }
  }

  @Test
  void failureOfAProgramIsMaskedAndKeepsItsLayout() {
    var thrown = new IllegalStateException(COLORED);
    thrown.setStackTrace(new StackTraceElement[] {new StackTraceElement("App", "main", null, 1)});

    ProgramFailure.print(thrown, command.getErr());

    assertThat(written.toString()).contains(MASKED + "\n\tat ").doesNotContain(COLORED);
  }

  @Test
  void errorMasksTheArgumentThatItNames() {
    assertThat(run("status", COLORED)).isEqualTo(2);
    assertThat(err).contains(MASKED);
  }

  @Test
  void helpKeepsItsColors() {
    command.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.ON));

    assertThat(command.execute("--help")).isZero();
    assertThat(written.toString()).contains("\u001b[1mcusinart");
  }

  /** The line is longer than a page, which ends within a character. */
  @Test
  void logOfANodeIsMasked(@TempDir Path directory) throws IOException {
    String text = "漢".repeat(100_000);
    Path logs = Files.createDirectory(directory.resolve("logs"));
    Files.writeString(logs.resolve("node-1.log"), text + COLORED + "\n");

    assertThat(run("logs", "node-1", "--dir", directory.toString())).as(err).isZero();
    assertThat(out).isEqualTo(text + MASKED + "\n");
  }

  @Test
  void fieldsAndMessagesStayInOneLine() {
    assertThat(ControlCharacters.mask("a\t\n" + COLORED)).isEqualTo("a??" + MASKED);
    assertThat(ControlCharacters.toLine("a\r\n\u0085b\u2028c", 5)).isEqualTo("a b c");
    assertThat(ControlCharacters.toLine("a\nbcd", 3)).isEqualTo("a b…");
  }
}
