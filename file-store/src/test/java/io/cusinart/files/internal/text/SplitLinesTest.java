package io.cusinart.files.internal.text;

import static io.cusinart.files.internal.text.Texts.gzip;
import static io.cusinart.files.internal.text.Texts.join;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Lines of texts that are cut at every possible position. */
final class SplitLinesTest {

  private static final byte[] TWO_LINES = "one\ntwo\n".getBytes(UTF_8);

  private static List<String> linesOf(byte[] text, int splitBytes, Charset charset) {
    return Texts.read(text, splitBytes, each -> each.lines(charset));
  }

  private static List<String> linesOf(byte[] text, int splitBytes) {
    return linesOf(text, splitBytes, UTF_8);
  }

  private static void assertRefused(byte[] text, String cause) {
    assertThatThrownBy(() -> linesOf(text, Math.max(7, text.length / 3)))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("[b/k]", cause);
  }

  @Test
  void splitsOfAnySizeYieldEachLineOnce() {
    var random = new Random(36);
    List<String> pieces = List.of("a", "é", "€", "😀", "\n", "\r\n", "\r", " ", "\uFFFD");
    List<Charset> marked = List.of(UTF_8, UTF_8, UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE);
    for (int round = 0; round < 200; round++) {
      String text =
          random
              .ints(random.nextInt(12), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      byte[] plain =
          round % 2 == 0
              ? ("\uFEFF" + text).getBytes(marked.get(round % marked.size()))
              : text.getBytes(UTF_8);
      byte[] bytes = round % 5 == 0 ? gzip(plain) : plain;
      for (int size = 1; size <= bytes.length; size += size < 8 ? 1 : size) {
        assertThat(linesOf(bytes, size))
            .as("[%s] of round %s in %s", text, round, size)
            .isEqualTo(text.lines().toList());
      }
    }
  }

  @Test
  void aLineMayBeLongerThanBuffersAndSplits() {
    String text = "\uFEFFa" + "😀".repeat(50_000) + "\r\nlast";
    for (Charset each : List.of(UTF_8, UTF_16LE)) {
      assertThat(linesOf(text.getBytes(each), 65_537))
          .containsExactly("a" + "😀".repeat(50_000), "last");
    }
    assertThat(linesOf(("a".repeat(65_535) + "\r\nb").getBytes(UTF_8), 1 << 20)).hasSize(2);
  }

  @Test
  void aLineHasAtMost16MiBWithoutItsEnd() {
    String longest = "x".repeat(SplitLines.MAX_LINE_BYTES);

    assertThat(linesOf(("a\n" + longest + "\r\nb").getBytes(UTF_8), 16 << 20))
        .extracting(String::length)
        .containsExactly(1, longest.length(), 1);
    assertRefused((longest + "x").getBytes(UTF_8), "at byte 0 of [b/k] has more than 16 MiB");
  }

  @Test
  void aNamedCharsetAppliesUnlessTheTextHasAMark() {
    Map.of(
            "windows-1252", "Zoë €",
            "KOI8-R", "мир",
            "UTF-16LE", "Привет 上",
            "Shift_JIS", "表示",
            "ISO-2022-JP", "表示",
            "IBM037", "Zoë")
        .forEach((name, line) -> {
          Charset charset = Charset.forName(name);
          assertThat(linesOf((line + "\r\n" + line).getBytes(charset), 3, charset))
              .containsExactly(line, line);
        });
    assertThat(linesOf("\uFEFFé\né".getBytes(UTF_8), 2, ISO_8859_1)).containsExactly("é", "é");
    assertThatThrownBy(() -> linesOf("a\n".getBytes(UTF_16LE), 9, UTF_16))
        .hasMessageContaining("name the charset UTF-16LE or UTF-16BE");
    assertThatThrownBy(() -> linesOf(new byte[] {'a', -127}, 9, Charset.forName("windows-1252")))
        .hasMessageContaining("not valid windows-1252 at byte 1");
  }

  @Test
  void textInAnotherCharsetIsAnError() {
    for (Charset each : List.of(UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)) {
      for (String text : List.of("text", "Привет\nмир\n", "\n1\n", "你好\n", "名前,x\n")) {
        assertRefused(text.getBytes(each), "UTF-16 without a byte order mark");
      }
    }
    assertRefused(join(TWO_LINES, "a\n".getBytes(UTF_16)), "not valid UTF-8 at byte 8");
    assertRefused(join("\uFEFFa\n".getBytes(UTF_16LE), TWO_LINES), "ends with ASCII");
    assertRefused(Arrays.copyOf("ab".getBytes(UTF_16), 5), "not valid UTF-16BE at byte 4");
    assertRefused("one\nGrüße".getBytes(ISO_8859_1), "is not valid UTF-8 at byte 6");
  }

  @Test
  void laterZerosAndControlCharactersAreTextButMarksOfJoinedFilesAreNot() {
    List<String> lines = List.of("1\1" + "2\1" + "3\1", "a\0b\0c\0d\0", "\0".repeat(4_096) + "log");

    assertThat(linesOf(String.join("\n\uFEFF", lines).getBytes(UTF_8), 1_000)).isEqualTo(lines);
  }

  @Test
  void appendedUtf16IsRefused() {
    for (String appended : List.of("a\r\nb\r\n", "a\n")) {
      assertRefused(join(TWO_LINES, appended.getBytes(UTF_16LE)), "UTF-16 was appended");
    }
  }

  @Test
  void allMembersOfGzipAreRead() {
    byte[] member = gzip(TWO_LINES);
    byte[] empty = join(Collections.nCopies(20_000, gzip(new byte[0])).toArray(byte[][]::new));
    // A header with an extra field, a name, a comment and its own checksum.
    byte[] named =
        join(
            HexFormat.of().parseHex("1f8b081e000000000003" + "02000000" + "6100" + "6200" + "1234"),
            Arrays.copyOfRange(member, 10, member.length));

    assertThat(linesOf(join(member, new byte[512], empty, named, new byte[3]), 100_000))
        .containsExactly("one", "two", "one", "two");
    assertThat(linesOf(gzip(member), 5)).containsExactly("one", "two");
    assertThat(linesOf(gzip("line\n".repeat(50_000).getBytes(UTF_8)), 100)).hasSize(50_000);
  }

  @Test
  void gzipThatIsCutOffDamagedOrJoinedWithTextIsAnError() {
    byte[] member = gzip(TWO_LINES);
    for (int length = 1; length < member.length; length++) {
      assertRefused(join(member, Arrays.copyOf(member, length)), "cut off");
    }
    byte[] damaged = member.clone();
    damaged[damaged.length - 5] ^= 1;

    assertRefused(damaged, "does not match its checksum");
    assertRefused(join(member, TWO_LINES), "other data follows at byte " + member.length);
    assertRefused(join(TWO_LINES, member), "not valid UTF-8 at byte 9");
  }

  @Test
  void binaryFormatsAreRefused() {
    for (String hex :
        List.of("425a6839314159265359c1", "fd377a585a00", "28b52ffd", "504b03040a00", "63726300")) {
      assertRefused(HexFormat.of().parseHex(hex), "if it is not text");
    }
    byte[] tar = join(Arrays.copyOf("name".getBytes(UTF_8), 512), TWO_LINES);

    assertRefused(gzip(tar), "the content of [b/k] has a zero byte");
    assertThat(linesOf("PK,BZh9\nPAR1".getBytes(UTF_8), 5)).hasSize(2);
  }

  @Test
  void fuzzedObjectsGiveTheSameLinesInAnySplitsOrAnError() throws InterruptedException {
    Fuzz.of(
            "files-text",
            RuntimeFailure.Invalid.class,
            input -> {
              List<String> whole = linesOf(input, Integer.MAX_VALUE);
              assertThat(linesOf(input, input.length / 2 + 1)).isEqualTo(whole);
            })
        .repeatably(3_000);
  }
}
