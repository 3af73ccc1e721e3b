package io.cusinart.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lines that {@code log produce} and the shells read. */
final class InputLinesTest {

  private static InputLines linesOf(InputStream in) {
    return new InputLines(in, UTF_8, 10, "", () -> {});
  }

  private static List<String> read(byte[] bytes) throws IOException {
    var lines = linesOf(new ByteArrayInputStream(bytes));
    var all = new ArrayList<String>();
    for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
      all.add(line.get());
    }
    return all;
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void encodingAndLineEndsMakeNoDifference(String charset) throws IOException {
    for (String text : List.of("\uFEFFaé\n\n😀\n", "\uFEFFaé\r\n\r\n😀", "\uFEFFaé\r\r😀\r")) {
      assertThat(read(text.getBytes(Charset.forName(charset)))).containsExactly("aé", "", "😀");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5_001})
  void malformedByteIsReportedInItsLineAfterAllEarlierLines(int number) throws IOException {
    byte[] text = ("line\r\n".repeat(number - 1) + "café\n").getBytes(StandardCharsets.ISO_8859_1);
    var lines = linesOf(new ByteArrayInputStream(text));
    for (int i = 1; i < number; i++) {
      assertThat(lines.next()).contains("line");
    }

    assertThatThrownBy(lines::next).hasMessageContaining("UTF-8 text in line " + number + ";");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void wideTextWithoutAMarkIsRefusedInItsFirstLine(String charset) {
    for (String text : List.of("yes", "да\nнет\n", "\r\n1\r\n")) {
      var lines = linesOf(new ByteArrayInputStream(text.getBytes(Charset.forName(charset))));

      assertThatThrownBy(lines::next).hasMessageContainingAll("zero byte", "byte order mark");
    }
  }

  @Test
  void characterOfUtf16ThatContainsACarriageReturnDoesNotHideTheZeros() {
    assertThatThrownBy(() -> read("名前,x".getBytes(StandardCharsets.UTF_16BE)))
        .hasMessageContaining("zero byte");
  }

  @Test
  void namesThatEndWithZerosAreNotTakenForUtf16() {
    assertThatThrownBy(() -> read(".\0./ab\0./note\0".getBytes(UTF_8)))
        .hasMessageContaining("zero byte");
  }

  @Test
  void zerosInLaterLinesAreKept() throws IOException {
    assertThat(read("a\r\nb\0\n\0c".getBytes(UTF_8))).containsExactly("a", "b\0", "\0c");
  }

  @Test
  void namedCharsetAppliesUnlessTheInputHasAMark() throws IOException {
    Charset named = StandardCharsets.ISO_8859_1;
    for (byte[] bytes : List.of("é".getBytes(named), "\uFEFFé".getBytes(UTF_8))) {
      assertThat(new InputLines(new ByteArrayInputStream(bytes), named, 10, "", () -> {}).next())
          .contains("é");
    }
  }

  /** Fails, by blocking, if the search for a byte order mark waits for further bytes. */
  @Test
  @Timeout(20)
  void firstLineOfAPipeIsReadBeforeTheNextIsWritten() throws IOException {
    try (var in = new PipedInputStream();
        var out = new PipedOutputStream(in)) {
      out.write("a\n".getBytes(UTF_8));

      assertThat(linesOf(in).next()).contains("a");
    }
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
    byte[] text = "\uFEFFa\r\nb\r\né😀 half".getBytes(Charset.forName(charset));
    for (int cut = "\uFEFFa\r\nb\r".getBytes(Charset.forName(charset)).length;
        cut < text.length;
        cut++) {
      var blocks =
          new SequenceInputStream(
              new ByteArrayInputStream(text, 0, cut),
              new ByteArrayInputStream(text, cut, text.length));
      var events = new ArrayList<String>();
      var lines = new InputLines(blocks, UTF_8, 10, "", () -> events.add("pause"));
      for (int i = 0; i < 3; i++) {
        events.add(lines.next().orElseThrow());
      }

      assertThat(events).startsWith("a", "b", "pause").endsWith("é😀 half");
    }
  }
}
