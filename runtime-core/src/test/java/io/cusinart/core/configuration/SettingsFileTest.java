package io.cusinart.core.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cusinart.core.settings.WrongSettingsException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reading a {@code cluster.toml} from disk: missing, too large and wrongly encoded files. */
final class SettingsFileTest {

  @TempDir private Path directory;

  private static List<String> errorsIn(Path file) {
    return catchThrowableOfType(
            WrongSettingsException.class, () -> SettingsFile.read(file).settings())
        .refusals();
  }

  private Path file(byte[] bytes) throws IOException {
    return Files.write(directory.resolve("cluster.toml"), bytes);
  }

  private Path file(String text) throws IOException {
    return file(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void errorsNameTheSettingsFileAsItWasGiven() throws IOException {
    Path file = file("\uFEFF[node]\nname = \"a\"\nport = -1\n");

    assertThat(errorsIn(file)).containsExactly(file + ":3: node.port must be 0 to 65535 but is -1");
    assertThat(SettingsFile.read(file("\uFEFF[node]\nport = 7\n")).settings().port()).isEqualTo(7);
  }

  @Test
  void missingSettingsFileIsReportedWithItsCure() {
    assertThat(errorsIn(directory.resolve("none.toml")))
        .containsExactly(
            directory
                + "/none.toml: cannot be read: there is no such file; check the path given to --config");
    assertThat(errorsIn(directory).getFirst()).contains(directory + ": cannot be read: ");
  }

  @Test
  void settingsFileAboveTheSizeLimitIsRejected() throws IOException {
    String line = "# a comment of 31 characters...\n";

    assertThat(errorsIn(file(line.repeat(SettingsFile.MAX_BYTES / 32) + "#")))
        .singleElement()
        .asString()
        .endsWith("cluster.toml: must have at most 65536 bytes; remove comments");
    assertThat(SettingsFile.read(file(line.repeat(SettingsFile.MAX_BYTES / 32))).settings())
        .isNotNull();
  }

  /** The file has as many errors as fit into it. */
  @Test
  void settingsFileWithThousandsOfErrorsReportsTheFirst20() throws IOException {
    assertThat(errorsIn(file("\n\"".repeat(SettingsFile.MAX_BYTES / 2))))
        .hasSize(21)
        .startsWith(
            directory
                + "/cluster.toml:2: column 2: Unexpected end of line, expected \" or a character;"
                + " texts, times and sizes need double quotes")
        .last()
        .asString()
        .matches("and [0-9]+ more");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void settingsFilesWithWindowsEncodingsAreRead(String charset) throws IOException {
    byte[] bytes = "\uFEFF[node]\r\nport = 7\r\n".getBytes(Charset.forName(charset));

    assertThat(SettingsFile.read(file(bytes)).settings().port()).isEqualTo(7);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void wideSettingsFileWithoutAMarkIsReportedWithItsCause(String charset) throws IOException {
    assertThat(errorsIn(file("\n[node]\nport = 7\n".getBytes(Charset.forName(charset)))))
        .singleElement()
        .asString()
        .contains("cluster.toml has a zero byte", "byte order mark", "save it as UTF-8");
  }

  @Test
  void settingsFileThatIsNotUtf8IsReportedWithTheLine() throws IOException {
    assertThat(errorsIn(file("[node]\nname = \"ä\"\n".getBytes(StandardCharsets.ISO_8859_1))))
        .singleElement()
        .asString()
        .endsWith("cluster.toml is not valid UTF-8 text in line 2; save it as UTF-8");
    byte[] cut = {'#', (byte) 0xC3};
    assertThat(errorsIn(file(cut)))
        .singleElement()
        .asString()
        .endsWith(" in line 1; save it as UTF-8");
  }
}
