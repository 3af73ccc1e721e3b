package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class JvmOptionsTest {
  private static JvmOptions parse(String... words) {
    return CommandLine.populateCommand(new JvmOptions(), words);
  }

  @ParameterizedTest
  @CsvSource({"512m, -Xmx512m", "0.5G, -Xmx512m", "96MiB, -Xmx96m", "134217728, -Xmx128m"})
  void heapIsASizeWithBinaryUnits(String size, String argument) {
    assertThat(parse("--heap", size).arguments()).containsExactly(argument);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "512", "63m", "-1g", "lots", "1,5g", "99999999999999999999t"})
  void badHeapIsReportedWithItsRange(String size) {
    assertThatIllegalArgumentException()
        .isThrownBy(parse("--heap=" + size)::arguments)
        .withMessageContainingAll("from 64m", "[" + size + "]");
  }

  @Test
  void heapCanBeSetOnlyOnce() {
    assertThat(parse("--jvm-option", "-XX:MaxRAMPercentage=10").isHeapChosen()).isTrue();
    assertThatIllegalArgumentException()
        .isThrownBy(parse("--heap", "128m", "--jvm-option", "-Xmx1g")::arguments);
  }

  @Test
  void optionsKeepTheirOrderAndTheirSpaces() {
    assertThat(parse("--jvm-option", "--add-opens a/b=C", "--jvm-option=-Da=b c").arguments())
        .containsExactly("--add-opens=a/b=C", "-Da=b c");
  }

  @Test
  void optionThatTheJvmRefusesIsReportedInOneLine() {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> JvmProbe.check(new NodeProcessCommands(List.of("-XX:+Nonsense")), 1, List.of()))
        .withMessageMatching(".*Unrecognized VM option 'Nonsense'.*--jvm-option.*");
  }

  @Test
  void optionsOfAJvmThatIsStillStartingAreAccepted() {
    // The JVM waits for a debugger, so it is never ready.
    var commands =
        new NodeProcessCommands(
            List.of("-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:0"));

    assertThatCode(() -> JvmProbe.check(commands, 1, List.of(), Duration.ofMillis(1)))
        .doesNotThrowAnyException();
  }
}
