package io.cusinart.files.internal.text;

import static io.cusinart.files.SplitOptions.ofGlob;
import static io.cusinart.files.SplitOptions.ofPrefix;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.Fuzz;
import io.cusinart.files.Split;
import io.cusinart.files.SplitOptions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SplitSelectionTest {

  private static Split split(String key, long offset, long length) {
    return new Split("b", key, 1, offset, length, List.of());
  }

  private static List<String> select(SplitOptions options, String... keys) {
    var selection = new SplitSelection(options);
    List<Split> listed =
        Stream.of(keys)
            .filter(each -> each.startsWith(selection.prefix()))
            .map(each -> split(each, 0, 1))
            .toList();
    return selection.select(listed).stream().map(Split::key).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      textBlock =
          """
          *.csv a.csv d/a.csv
          **.csv d/e/a.csv a.csv.gz
          d/**/*.csv d/a.csv da.csv
          **/a d//e/a d/ba
          ?.txt 😀.txt /.txt
          [a-c-]x -x dx
          a[!0-9]b axb a/b
          *.{csv,tsv,} a.tsv a.txt
          a\\*(b) a*(b) ax(b)
          """)
  void aGlobMatchesWholeKeys(String glob, String matching, String other) {
    assertThat(select(ofGlob(glob), matching, other)).containsExactly(matching);
  }

  @Test
  void hiddenFilesAreLeftOutUnlessTheyAreNamed() {
    String[] keys = {"d/.DS_Store", "d/_SUCCESS", "d/_day=1/a", "d/_temporary/a", "d/a_b.c"};

    assertThat(select(ofPrefix("d"), keys)).containsExactly("d/_day=1/a", "d/a_b.c");
    assertThat(select(ofPrefix("d/").withHiddenFiles(), keys)).containsExactly(keys);
    assertThat(select(ofGlob("d/_t*/*"), keys)).containsExactly("d/_temporary/a");
    assertThat(select(ofPrefix("[*]{\\"), "[*]{\\a/b", "*")).containsExactly("[*]{\\a/b");
  }

  @Test
  void namesThatMerelyBeginWithAnUnderscoreAreData() {
    String[] keys = {
      "_index.html", "a/__main__.html", "_posts/a.html", "_metadata.html", "_SUCCESSOR/a.html", "_"
    };

    assertThat(select(ofPrefix(""), keys)).containsExactly(keys);
    assertThat(select(ofGlob("**.html"), keys)).hasSize(keys.length - 1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "_SUCCESS",
        "_day=1/_SUCCESS",
        "_temporary/0/part-0",
        "_metadata",
        "_common_metadata",
        "_spark_metadata/0",
        "_delta_log/00.json",
        "_started_4711",
        "_committed_4711",
        "_posts/.draft"
      })
  void markersOfOtherToolsAreHidden(String marker) {
    assertThat(select(ofPrefix("d/"), "d/" + marker, "d/part-0")).containsExactly("d/part-0");
  }

  @Test
  void theSplitsOfAnObjectAreJoined() {
    List<Split> all = List.of(split("a", 0, 5), split("a", 5, 2), split("b", 0, 1));

    assertThat(new SplitSelection(ofPrefix("").withWholeObjects()).select(all))
        .containsExactly(split("a", 0, 7), split("b", 0, 1));
  }

  @Test
  void malformedGlobsAreRefused() throws InterruptedException {
    for (String each : List.of("[a", "{a,b", "a\\", "[z-a]", "{a,{b}}")) {
      assertThatThrownBy(() -> ofGlob(each)).hasMessageContaining("[" + each + "] is malformed");
    }
    Fuzz.of(
            "files-glob",
            IllegalArgumentException.class,
            input -> {
              var glob = new Glob(new String(input, UTF_8));
              String key = "a/x/b*.é";
              assertThat(!glob.matches(key) || key.startsWith(glob.prefix())).isTrue();
            })
        .repeatably(3_000);
  }
}
