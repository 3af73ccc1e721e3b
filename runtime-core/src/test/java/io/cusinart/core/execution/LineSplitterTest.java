package io.cusinart.core.execution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LineSplitterTest {
  private static List<String> split(String text) {
    var lines = new ArrayList<String>();
    var splitter = new LineSplitter(UTF_8, lines::add);
    for (byte each : text.getBytes(UTF_8)) {
      splitter.write(new byte[] {each}, 0, 1);
    }
    splitter.finish();
    return lines;
  }

  @Test
  void linesEndWithAnySeparatorOrWithTheTask() {
    assertThat(split("é\r\n\n茶\nlast")).containsExactly("é", "", "茶", "last");
  }

  @Test
  void aLongLineIsTruncatedBetweenCharacters() {
    assertThat(split("茶".repeat(5_000) + "\nnext"))
        .containsExactly("茶".repeat(LineSplitter.MAX_LINE_BYTES / 3) + " [truncated]", "next");
  }
}
