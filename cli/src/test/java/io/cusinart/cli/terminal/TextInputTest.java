package io.cusinart.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files and pipes as editors and other systems write them. */
final class TextInputTest {

  private static final String TEXT = "get \u00e4\u20ac\ud83d\ude00\r\nhelp\r\n";

  @TempDir private Path directory;

  private String fileOf(String text, Charset charset) throws IOException {
    return "@" + Files.writeString(directory.resolve("f"), text, charset);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE", "UTF-32BE", "UTF-32LE"})
  void byteOrderMarkDeterminesTheCharset(String charset) throws IOException {
    assertThat(TextInput.ofArgument(fileOf("\ufeff" + TEXT, Charset.forName(charset))))
        .isEqualTo(TEXT);
  }

  @Test
  void textWithoutAByteOrderMarkIsUtf8() throws IOException {
    assertThat(TextInput.ofArgument(fileOf(TEXT, StandardCharsets.UTF_8))).isEqualTo(TEXT);
    assertThat(TextInput.ofArgument(fileOf("", StandardCharsets.UTF_8))).isEmpty();
    assertThatThrownBy(() -> TextInput.ofArgument(fileOf("K\u00f6ln", StandardCharsets.ISO_8859_1)))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageEndingWith("f is not valid UTF-8 text in line 1; save it as UTF-8");
    assertThatThrownBy(() -> TextInput.ofArgument(fileOf("[1]", StandardCharsets.UTF_16LE)))
        .hasMessageContaining("UTF-16 without a byte order mark");
  }

  @Test
  void valueThatIsNotJsonMayHaveZeros() throws IOException {
    assertThat(TextInput.ofArgument(fileOf(".\0./ab\0", StandardCharsets.UTF_8), ""))
        .isEqualTo(".\0./ab\0");
  }

  @Test
  void argumentWithAnAtSignStandsForTheContentOfAFile() throws IOException {
    Path file = Files.writeString(directory.resolve("v.json"), "\ufeff{\"a\": 1}\r\n");

    assertThat(TextInput.ofArgument("@" + file)).isEqualTo("{\"a\": 1}\r\n");
    assertThat(TextInput.ofArgument("\"@home\"")).isEqualTo("\"@home\"");
    assertThatThrownBy(() -> TextInput.ofArgument("@none"))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("the file [none] cannot be read");
  }
}
