package io.cusinart.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files and pipes as editors and other systems write them. */
final class TextInputTest {

  private static final String TEXT = "get \u00e4\u20ac\ud83d\ude00\r\nhelp\r\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE"})
  void byteOrderMarkDeterminesTheCharset(String charset) throws IOException {
    byte[] bytes = ("\ufeff" + TEXT).getBytes(Charset.forName(charset));

    assertThat(TextInput.decode("f", bytes)).isEqualTo(TEXT);
    try (var reader =
        new BufferedReader(
            TextInput.reader(new ByteArrayInputStream(bytes), StandardCharsets.ISO_8859_1))) {
      assertThat(reader.readLine()).isEqualTo("get \u00e4\u20ac\ud83d\ude00");
      assertThat(reader.readLine()).isEqualTo("help");
    }
  }

  @Test
  void textWithoutAByteOrderMarkIsUtf8() {
    assertThat(TextInput.decode("f", TEXT.getBytes(StandardCharsets.UTF_8))).isEqualTo(TEXT);
    assertThat(TextInput.decode("f", new byte[0])).isEmpty();
    assertThatThrownBy(() -> TextInput.decode("f", new byte[] {'K', (byte) 0xF6, 'l', 'n'}))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage("f is not valid UTF-8 text; save it as UTF-8");
  }

  @Test
  void argumentWithAnAtSignStandsForTheContentOfAFile(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("v.json"), "\ufeff{\"a\": 1}\r\n");

    assertThat(TextInput.ofArgument("@" + file)).isEqualTo("{\"a\": 1}\r\n");
    assertThat(TextInput.ofArgument("\"@home\"")).isEqualTo("\"@home\"");
    assertThatThrownBy(() -> TextInput.ofArgument("@none"))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("the file [none] cannot be read");
  }

  /**
   * Fails, by blocking, if the reader waits for further bytes after one that begins no byte order
   * mark.
   */
  @Test
  @Timeout(20)
  void firstLineOfAPipeIsReadBeforeTheNextIsWritten() throws IOException {
    try (var in = new PipedInputStream();
        var out = new PipedOutputStream(in)) {
      out.write('\n');
      out.flush();

      assertThat(TextInput.reader(in, StandardCharsets.UTF_8).read()).isEqualTo('\n');
    }
  }
}
