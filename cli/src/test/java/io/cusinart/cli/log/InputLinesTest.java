package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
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
    var lines = new InputLines(new ByteArrayInputStream(bytes), 10, () -> {});
    var all = new ArrayList<String>();
    for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
      all.add(line.get());
    }
    return all;
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void encodingAndLineEndsMakeNoDifference(String charset) throws IOException {
    for (String text : List.of("aé\n\n😀\n", "\uFEFFaé\r\n\r\n😀", "aé\r\r😀\r")) {
      assertThat(read(text.getBytes(Charset.forName(charset)))).containsExactly("aé", "", "😀");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5_001})
  void malformedByteIsReportedInItsLineAfterAllEarlierLines(int number) throws IOException {
    byte[] text = ("line\r\n".repeat(number - 1) + "café\n").getBytes(StandardCharsets.ISO_8859_1);
    var lines = new InputLines(new ByteArrayInputStream(text), 10, () -> {});
    for (int i = 1; i < number; i++) {
      assertThat(lines.next()).contains("line");
    }

    assertThatThrownBy(lines::next).hasMessageStartingWith("line " + number + " of stdin is not");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void wideTextThatCannotBeRecognizedIsRefusedInItsFirstLine(String charset) {
    assertThatThrownBy(() -> read("да\nнет\n".getBytes(Charset.forName(charset))))
        .hasMessageContainingAll("line 1 ", "byte order mark");
  }

  @Test
  void singleZeroInTextIsKept() throws IOException {
    assertThat(read("ab\0\ncd\n\0e".getBytes(UTF_8))).containsExactly("ab\0", "cd", "\0e");
  }

  @Test
  void byteOrderMarksOfJoinedFilesAreDropped() throws IOException {
    assertThat(read("\uFEFFa\n\uFEFFb\n".getBytes(UTF_8))).containsExactly("a", "b");
  }

  @Test
  void otherEncodingsAndLongLinesAreRefused() {
    assertThatThrownBy(() -> read("café\n".getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessageContaining("not valid UTF-8");
    assertThatThrownBy(() -> read("a\n12345678901".getBytes(UTF_8)))
        .hasMessageContaining("line 2 has more than 10");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-32BE"})
  void pauseIsReportedAfterAllCompleteLinesWhereverTheInputStops(String charset)
      throws IOException {
    byte[] text = "a\r\nb\r\né😀 half".getBytes(Charset.forName(charset));
    for (int cut = "a\r\nb\r".getBytes(Charset.forName(charset)).length; cut < text.length; cut++) {
      var blocks =
          new SequenceInputStream(
              new ByteArrayInputStream(text, 0, cut),
              new ByteArrayInputStream(text, cut, text.length));
      var events = new ArrayList<String>();
      var lines = new InputLines(blocks, 10, () -> events.add("pause"));
      for (int i = 0; i < 3; i++) {
        events.add(lines.next().orElseThrow());
      }

      assertThat(events).startsWith("a", "b", "pause").endsWith("é😀 half");
    }
  }
}
