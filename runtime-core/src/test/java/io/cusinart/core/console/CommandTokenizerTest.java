package io.cusinart.core.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.TestSeed;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Command lines are split into words as a shell does it, and every list of words can be written as
 * a line.
 */
final class CommandTokenizerTest {

  static Stream<Arguments> lines() {
    return Stream.of(
        Arguments.of("", List.of()),
        Arguments.of("  \t ", List.of()),
        Arguments.of("get  A::b\t", List.of("get", "A::b")),
        Arguments.of("set A::b 'two words'", List.of("set", "A::b", "two words")),
        Arguments.of("'it''s' 'a \\ b'", List.of("its", "a \\ b")),
        Arguments.of("\"a \\\" b\" c", List.of("a \" b", "c")),
        Arguments.of("a\\ b \\'", List.of("a b", "'")),
        Arguments.of("x '' \"\"", List.of("x", "", "")),
        Arguments.of("a'b'\"c\"d", List.of("abcd")));
  }

  @ParameterizedTest
  @MethodSource("lines")
  void commandLineIsSplitLikeAShellDoes(String line, List<String> words) {
    assertThat(CommandTokenizer.of(line)).isEqualTo(words);
  }

  @ParameterizedTest
  @MethodSource("unfinished")
  void lineThatEndsWithinAQuoteIsRejected(String line) {
    assertThatThrownBy(() -> CommandTokenizer.of(line))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("close the quote");
  }

  static Stream<String> unfinished() {
    return Stream.of("'", "a \"b", "a\\", "\"\\\"");
  }

  /** Fails if a character with a special meaning is written without quotes. */
  @Test
  void anyListOfWordsSurvivesJoiningAndSplitting() {
    long seed = TestSeed.get();
    var random = new Random(seed);
    for (int i = 0; i < 5_000; i++) {
      List<String> words =
          IntStream.range(0, random.nextInt(5)).mapToObj(_ -> word(random)).toList();

      assertThat(CommandTokenizer.of(CommandTokenizer.join(words)))
          .as("seed %d, %s", seed, words)
          .isEqualTo(words);
    }
  }

  private static String word(Random random) {
    String characters = "ab:\\'\" \t#$-=\u00fc";
    return IntStream.range(0, random.nextInt(6))
        .mapToObj(_ -> characters.substring(0, characters.length()))
        .map(each -> each.charAt(random.nextInt(each.length())))
        .map(String::valueOf)
        .reduce("", String::concat);
  }
}
