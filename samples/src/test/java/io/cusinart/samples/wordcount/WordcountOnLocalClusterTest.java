package io.cusinart.samples.wordcount;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.samples.CommandResult;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(60)
@Tag("slow")
class WordcountOnLocalClusterTest {

  @RegisterExtension static final LocalClusterExtension CLUSTER = ClusterExtension.local(3);

  @Test
  void wordCountsOnAClusterEqualThoseOfOneThread() throws IOException, InterruptedException {
    String text;
    try (Reader license = Wordcount.builtIn()) {
      text = license.readAllAsString();
    }

    assertThat(countOnCluster(text, 512)).isEqualTo(countOnOneThread(text)).containsKey("license");
  }

  // The largest input and result: neither may exceed the limit of a message.
  @Test
  void aChunkOfDifferentThreeByteWordsIsCounted() throws InterruptedException {
    String text =
        IntStream.range(0, 20_000)
            .mapToObj(i -> Character.toString(0x4e00 + i))
            .collect(Collectors.joining(" "));

    Map<String, Long> counts = countOnCluster(text, CountWords.MAX_CHARS);

    assertThat(counts).hasSize(20_000).allSatisfy((_, count) -> assertThat(count).isOne());
  }

  @Test
  void wordcountPrintsTheMostFrequentWordsOfAFile(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("cats.txt"), "The cat, the dog\nand THE bird.\n");

    assertThat(run(file.toString()).lines())
        .containsExactly(
            "      3 the", "      1 and", "      1 bird", "      1 cat", "      1 dog");
  }

  @Test
  void wordcountPrintsTwentyWordsOfTheBuiltInText() {
    assertThat(run()).hasLineCount(20).contains(" the");
  }

  private static String run(String... args) {
    CommandResult result =
        CommandResult.ofCommand((out, err) -> Wordcount.run(List.of(args), out, err));
    assertThat(result.status()).isZero();
    return result.out();
  }

  private static Map<String, Long> countOnCluster(String text, int maxChars)
      throws InterruptedException {
    return Wordcount.count(CLUSTER.engine(), new StringReader(text), maxChars);
  }

  private static Map<String, Long> countOnOneThread(String text) {
    return WordScanner.wordsOf(text)
        .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
  }
}
