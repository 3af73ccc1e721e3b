package io.cusinart.files.internal.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Lines of texts that are cut at every possible position. */
final class SplitLinesTest {

  private static List<String> linesOf(byte[] text, int splitBytes) {
    var lines = new ArrayList<String>();
    for (int offset = 0; offset < text.length; offset += splitBytes) {
      int from = Math.max(0, offset - 1);
      var source = new ByteArrayInputStream(text, from, text.length - from);
      new SplitLines(source, "b/k", offset, Math.min(text.length, offset + splitBytes))
          .forEachRemaining(lines::add);
    }
    return lines;
  }

  @Test
  void splitsOfAnySizeYieldEachLineOnce() {
    var random = new Random(36);
    List<String> pieces = List.of("a", "é", "€", "😀", "\n", "\r\n", " ", "\uFFFD");
    for (int round = 0; round < 200; round++) {
      String text =
          random
              .ints(random.nextInt(12), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      byte[] bytes = ((round % 2 == 0 ? "\uFEFF" : "") + text).getBytes(UTF_8);
      for (int size = 1; size <= bytes.length; size++) {
        assertThat(linesOf(bytes, size))
            .as("[%s] in %s", text, size)
            .isEqualTo(text.lines().toList());
      }
    }
  }

  @Test
  void aLineMayBeLongerThanBuffersAndSplits() {
    String text = "é".repeat(100_000) + "\r\nlone\rreturn";

    assertThat(linesOf(text.getBytes(UTF_8), 65_537))
        .containsExactly("é".repeat(100_000), "lone\rreturn");
  }

  @Test
  void otherEncodingsAndEndlessLinesAreErrors() {
    for (var each :
        List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      assertThatThrownBy(() -> linesOf("text".getBytes(each), 100))
          .hasMessageContaining("[b/k] is UTF-16");
    }
    assertThatThrownBy(() -> linesOf("one\nGrüße".getBytes(StandardCharsets.ISO_8859_1), 3))
        .hasMessageContaining("[b/k] is not valid UTF-8 at byte 6");
    assertThatThrownBy(() -> linesOf(new byte[SplitLines.MAX_LINE_BYTES + 1], 1 << 20))
        .hasMessageContaining("the line at byte 0 of [b/k] has more than 16 MiB");
  }
}
