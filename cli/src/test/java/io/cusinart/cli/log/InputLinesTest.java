package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lines that {@code log produce} reads. */
final class InputLinesTest {

  private static List<String> read(byte[] bytes) throws IOException {
    var lines = new InputLines(new ByteArrayInputStream(bytes), 10);
    var all = new ArrayList<String>();
    for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
      all.add(line.get());
    }
    return all;
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void encodingAndLineEndsMakeNoDifference(String charset) throws IOException {
    for (String text : List.of("aé\n\n😀\n", "\uFEFFaé\r\n\r\n😀", "aé\r\r😀\r")) {
      assertThat(read(text.getBytes(Charset.forName(charset)))).containsExactly("aé", "", "😀");
    }
  }

  @Test
  void otherEncodingsAndLongLinesAreRefused() {
    assertThatThrownBy(() -> read("café\n".getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessageContaining("not valid UTF-8");
    assertThatThrownBy(() -> read("a\n12345678901".getBytes(UTF_8)))
        .hasMessageContaining("line 2 has more than 10");
  }
}
