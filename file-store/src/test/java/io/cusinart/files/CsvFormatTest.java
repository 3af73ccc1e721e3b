package io.cusinart.files;

import static io.cusinart.files.CsvFormat.DEFAULT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.LogRecorder;
import io.cusinart.files.internal.text.InputWarning;
import io.cusinart.files.internal.text.SplitText;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A table is read as it was written, or an error or a warning names the option that reads it. */
final class CsvFormatTest {

  private static final CsvFormat SKIPPING = DEFAULT.withInvalidRecordsSkipped(3);

  @RegisterExtension
  final LogRecorder log = new LogRecorder("io.cusinart.files.internal.text.CsvRecords");

  @RegisterExtension final LogRecorder warnings = new LogRecorder(InputWarning.class.getName());

  /** Returns each record as its line and its fields, as in {@code 2:a/b}. */
  private static List<String> read(String table, CsvFormat format) {
    byte[] bytes = table.getBytes(UTF_8);
    var split = new Split("b", "k", 1, 0, bytes.length, List.of());
    try (var records =
        new SplitText(_ -> new ByteArrayInputStream(bytes), split).records(format.dialect())) {
      return records.map(each -> each.line() + ":" + String.join("/", each.fields())).toList();
    }
  }

  private static void assertRefused(String table, CsvFormat format, int line, String... parts) {
    assertThatThrownBy(() -> read(table, format), "%s with %s", table, format)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("line " + line, "[b/k]")
        .hasMessageContainingAll(parts);
  }

  /** Checks that a table is read with one warning, and alike without it if an option is set. */
  private void assertWarned(String table, String option, CsvFormat explicit, String... records) {
    int earlier = warnings.lines().size();

    assertThat(read(table, DEFAULT)).containsExactly(records).isEqualTo(read(table, explicit));
    assertThat(warnings.lines().stream().skip(earlier))
        .as(table)
        .singleElement()
        .asString()
        .contains("[b/k]", option);
  }

  private void assertPossibleTitle(String table, String... records) {
    assertWarned(table, "withoutTitleCheck", DEFAULT.withoutTitleCheck(), records);
  }

  private void assertPossibleStrayQuote(String table, String... records) {
    assertWarned(table, "withQuotes", DEFAULT.withQuotes(), records);
  }

  @Test
  void aHeaderThatCouldBeATitleIsReadWithOneWarning() {
    assertPossibleTitle("# of orders,city\nmany,Oslo\n4,Bern\n", "2:many/Oslo", "3:4/Bern");
    assertPossibleTitle("# x,y\n1.0,2.0\n", "2:1.0/2.0");
    assertPossibleTitle("# x,y\nnan,-inf\n1,2\n", "2:nan/-inf", "3:1/2");
    assertPossibleTitle("# name;born\nAda;1990\nBo;1985\n", "2:Ada/1990", "3:Bo/1985");
    assertPossibleTitle("#hashtag\n#java\ncsv\n", "2:#java", "3:csv");
    assertPossibleTitle(",,,total\n2026,1,Oslo,5\n", "2:2026/1/Oslo/5");
    assertPossibleTitle(",,,level\nEU,north,Oslo,high\n", "2:EU/north/Oslo/high");
    assertPossibleTitle("city,n,,\nOslo,5,,\nBern,6,seen,yes\n", "2:Oslo/5//", "3:Bern/6/seen/yes");
    assertPossibleTitle("name,,\nAda,seen,yes\nBo,,\n", "2:Ada/seen/yes", "3:Bo//");
    assertPossibleTitle("tags\nred|blue\ngreen|black\n", "2:red|blue", "3:green|black");
    assertPossibleTitle(
        "agent\nA (X11; Linux)\nB (Mac; Intel)\n", "2:A (X11; Linux)", "3:B (Mac; Intel)");
  }

  @Test
  void quotesThatCouldBeStrayAreReadWithOneWarning() {
    assertPossibleStrayQuote("id;sql\n1;\"a\nb;\"\n2;\"c\nd;\"\n", "2:1/a\nb;", "4:2/c\nd;");
    assertPossibleStrayQuote("id,matrix,name\n1,\"1,0\n0,1\",unit\n", "2:1/1,0\n0,1/unit");
    assertPossibleStrayQuote("item;size\n\"tube\";24\nstand;12\"\n", "2:tube/24", "3:stand/12\"");
    assertPossibleStrayQuote(
        "id\ttrace\n1\t\"Error\n\tat A\n\tat B\"\n", "2:1/Error\n\tat A\n\tat B");
  }

  @Test
  void twoStrayQuotesInAnyCellsNeverMergeRowsUnnoticed() {
    for (char separator : List.of('\t', ';', '|', ',', ':')) {
      List<CsvFormat> formats =
          separator == ':'
              ? List.of(DEFAULT.withSeparator(separator))
              : List.of(DEFAULT, DEFAULT.withSeparator(separator));
      // Two adjacent rows of two columns with commas are ordinary RFC 4180.
      for (int width = separator == ',' ? 3 : 2; width <= 4; width++) {
        for (int open = 0; open < 4 * width; open++) {
          for (int close = (open / width + 1) * width; close < 5 * width; close++) {
            assertNotMerged(formats, separator, width, open, close);
          }
        }
      }
    }
  }

  private static void assertNotMerged(
      List<CsvFormat> formats, char separator, int width, int open, int close) {
    List<String> cells =
        IntStream.range(0, 5 * width)
            .mapToObj(cell -> (cell == open ? "\"c" : "c") + cell + (cell == close ? "\"" : ""))
            .toList();
    var table = new StringBuilder();
    var expected = new ArrayList<String>();
    for (int row = 0; row < 5; row++) {
      List<String> fields = cells.subList(row * width, (row + 1) * width);
      table.append(String.join(String.valueOf(separator), fields)).append('\n');
      expected.add(row + 1 + ":" + String.join("/", fields));
    }
    for (CsvFormat format : formats) {
      for (CsvFormat each :
          List.of(format, format.withoutHeader(), format.withInvalidRecordsSkipped(9))) {
        if (separator == '\t' || separator == '|') {
          assertRefused(table.toString(), each, open / width + 1, "withoutQuotes");
        } else {
          assertThat(messagesOf(table.toString(), each))
              .as("%s with %s", table, each)
              .contains("line " + (open / width + 1), "withoutQuotes");
        }
      }
      assertThat(read(table.toString(), format.withoutHeader().withoutQuotes()))
          .isEqualTo(expected);
    }
  }

  /** Returns the error of a table, or else its warnings. */
  private static String messagesOf(String table, CsvFormat format) {
    var messages = new StringBuilder();
    byte[] bytes = table.getBytes(UTF_8);
    var split = new Split("b", "k", 1, 0, bytes.length, List.of());
    var text = new SplitText(_ -> new ByteArrayInputStream(bytes), split, messages::append);
    try (var records = text.records(format.dialect())) {
      records.forEach(_ -> {});
      return messages.toString();
    } catch (RuntimeFailure.Invalid refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  @Test
  void otherStrayQuotesNameTheOption() {
    assertRefused("a\tb\n1\t\"Doc\" Smith\n", DEFAULT, 2, "after a closing", "withoutQuotes");
    assertRefused("a\tb\n1\t\"Night\n2\tDawn\n", DEFAULT, 2, "not closed", "withoutQuotes");
    assertRefused("\"a\tb\n1\t2\n", SKIPPING, 1, "not closed", "withoutQuotes");
    assertRefused("a\tb\tc\n1\t\"x\ty\"\n", DEFAULT, 2, "has 2 fields", "withoutQuotes");
    assertRefused("a|b\n1|\"Night\n2|Dawn\n3|12\"\n", DEFAULT, 2, "line 4", "withoutQuotes");

    String titles = "a\tb\n1\t\"Heroes\"\n2\t12\" single\n";
    assertRefused(titles, DEFAULT, 2, "line 3", "withoutQuotes");
    assertThat(read(titles, DEFAULT.withoutQuotes()))
        .containsExactly("2:1/\"Heroes\"", "3:2/12\" single");
    assertThat(read(titles, DEFAULT.withQuotes())).containsExactly("2:1/Heroes", "3:2/12\" single");
  }

  @Test
  void quotedLineBreaksNeedAnOptionOnlyIfTheLinesLookLikeRecords() {
    assertThat(read("a\tb\tc\n1\t\"x\ty\nz\"\t2\n\"p\nq\"\t\"\"\"\"\t\n", DEFAULT))
        .containsExactly("2:1/x\ty\nz/2", "4:p\nq/\"/");
    assertThat(read("a,b,c\n1,\"Main St, 4\nOslo, Norway\",2\n", DEFAULT)).hasSize(1);
    assertThat(read("a,b\n1,\"x\ny,z\"\n", DEFAULT)).containsExactly("2:1/x\ny,z");
    assertThat(read("a\n\"x\ny\"\n", DEFAULT)).containsExactly("2:x\ny");

    String ambiguous = "a\tb\n1\t\"x\ny\tz\"\n";
    assertRefused(ambiguous, DEFAULT, 2, "withQuotes");
    assertThat(read(ambiguous, DEFAULT.withQuotes())).containsExactly("2:1/x\ny\tz");
  }

  @Test
  void aCommentAboveTheHeaderNamesTheOption() {
    for (String comment : List.of("# exported, by night", "#made by me,now", "##v=4", "#note")) {
      for (String table : List.of("city,n\nAlby,1\n", "city\tn\nAlby\t1\n")) {
        assertRefused(comment + "\n" + table, DEFAULT, 1, "withComments('#')");
        assertThat(read(comment + "\n" + table, DEFAULT.withComments('#')))
            .containsExactly("3:Alby/1");
      }
    }
    assertRefused("# a, b\n1,2\n", DEFAULT.withoutHeader(), 1, "withComments");
    assertRefused("a,b\n1,2\n# end\n", DEFAULT, 3, "withComments");
  }

  @Test
  void commentsAreIgnoredAnywhereButInQuotes() {
    assertThat(read("#;\"\na,b\n# \"x\n1,\"y\n#z\"\n\"#\",#\n#", DEFAULT.withComments('#')))
        .containsExactly("4:1/y\n#z", "6:#/#");
    assertThatThrownBy(() -> read("a;b\n;1\n", DEFAULT.withComments(';')))
        .hasMessageContaining("is also the first character of comments");
  }

  @Test
  void aTitleAboveTheHeaderNamesTheOption() {
    for (String table :
        List.of(
            "Sales,,\ncity,n,sum\nAlby,1,2\n",
            "Staff,,\nname,city,role\nAda,Oslo,cook\n",
            "Sales;;\ncity;2025;2026\nAlby;1;2\n",
            "Sales,May,,\ncity,n,sum,tax\nAlby,1,2,3\n",
            "\"Sales\",\"\",\"\"\n\"city\",\"n\",\"sum\"\n\"Alby\",\"1\",\"2\"\n",
            "Staff\nname\tcity\nAda\tOslo\n",
            "Sales,\ncity,n\nAlby,1\n",
            ",,\ncity,n,sum\nAlby,1,2\n",
            "Sales\ncity\tn\nAlby\t1\n",
            "Sales\ncity;n\nAlby;1\n",
            "Sales\ncity,n\nAlby,1\n",
            "Sales, all; 2026\ncity,n\nAlby,1\n",
            "Sales, 2026\ncity,n,sum\nAlby,1,2\n")) {
      assertRefused(table, DEFAULT, 1, "withSkippedLines");
      assertRefused(table, SKIPPING, 1, "withSkippedLines");
      assertThat(read(table, DEFAULT.withSkippedLines(1))).hasSize(1);
    }
    assertRefused("Sales,,\nNorth,,\n,,\na,b,c\n", DEFAULT.withSkippedLines(1), 2, "title");
  }

  @Test
  void unusualHeadersAreRead() {
    for (String table :
        List.of("#id,n\n1,2", "#\tn\n1\t2", "\"# of x\",n\n1,2", ",n\n0,2", "a,b,,\n1,2,,")) {
      assertThat(read(table, DEFAULT)).as(table).hasSize(1);
    }
    assertThat(read("tags\na;b\nc\n\"d;e\"\n\"f;g\"", DEFAULT)).hasSize(4);
    assertThat(read("tags\na;b\nc;d\n", DEFAULT.withoutTitleCheck())).hasSize(2);
    assertThat(read("# of x,,\n1,2,3\n", DEFAULT.withoutTitleCheck())).containsExactly("2:1/2/3");
    assertThat(warnings.lines()).isEmpty();
  }

  @Test
  void invalidRecordsAreSkippedAndLoggedUpToTheLimit() {
    String table = "a,b\n1\n2,x\n3,\"y\"z\n4,x\n5,x,x\n6,x\n";

    assertThat(read(table, SKIPPING)).containsExactly("3:2/x", "5:4/x", "7:6/x");
    assertThat(log.lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("line 2 of [b/k] has 1 fields"),
            line -> assertThat(line).contains("line 4 of [b/k] has text after"),
            line -> assertThat(line).contains("line 6 of [b/k] has 3 fields"));
    assertRefused(table, DEFAULT, 2, "withInvalidRecordsSkipped");
    assertRefused(table, DEFAULT.withInvalidRecordsSkipped(2), 6, "with more than 2");
  }

  @Test
  void aSkippedRecordTakesNoValidLineWithIt() {
    assertThat(read("a,b\r\n1,\"x\r\n2,y\r\n\r\n3,\"p\r\nq\"\r\n4,\"z\r\n5,w", SKIPPING))
        .containsExactly("3:2/y", "5:3/p\r\nq", "8:5/w");
    assertThat(read("a,b,c\n1,\"x\ny\"\n2,3,4\n", SKIPPING)).containsExactly("4:2/3/4");
    assertThat(log.lines()).hasSize(3).last().asString().contains("from line 2 to line 3");
  }

  @Test
  void aQuoteThatStaysOpenBeyondTheSizeOfARecordIsSkippedToo() {
    String table = "a,b\n1,\"x\n" + ("2," + "y".repeat(1 << 20) + "\n").repeat(18);

    assertRefused(table, DEFAULT, 2, "not closed within 16777216 characters");
    assertThat(read(table, SKIPPING).size()).isEqualTo(18);
    assertRefused("a,b\n" + ",".repeat(65_536), DEFAULT, 2, "more than 65536 fields");
  }

  @Test
  void aFormatIsACheckedValue() {
    assertThat(DEFAULT.withComments('#').withoutHeader())
        .isEqualTo(DEFAULT.withoutHeader().withComments('#'))
        .isNotEqualTo(DEFAULT.withoutHeader());
    assertThatIllegalArgumentException().isThrownBy(() -> DEFAULT.withInvalidRecordsSkipped(-1));
    assertThatIllegalArgumentException().isThrownBy(() -> DEFAULT.withComments('"'));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DEFAULT.withComments(';').withSeparator(';'));
  }
}
