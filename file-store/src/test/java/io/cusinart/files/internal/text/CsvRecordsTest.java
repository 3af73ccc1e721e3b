package io.cusinart.files.internal.text;

import static io.cusinart.files.CsvOptions.DEFAULT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import io.cusinart.files.CsvOptions;
import io.cusinart.files.CsvRecord;
import io.cusinart.files.internal.text.CsvDialect.Quoting;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tables as programs and spreadsheets write them. */
final class CsvRecordsTest {

  private static List<CsvRecord> recordsOf(byte[] table, CsvOptions options) {
    return recordsOf(table, CsvDialect.of(options));
  }

  private static List<CsvRecord> recordsOf(byte[] table, CsvDialect dialect) {
    return Texts.read(table, table.length / 3 + 1, each -> each.records(dialect));
  }

  private static List<List<String>> fieldsOf(String table, CsvOptions options) {
    return recordsOf(table.getBytes(UTF_8), options).stream().map(CsvRecord::fields).toList();
  }

  private static void assertRefused(String table, String cause) {
    assertThatThrownBy(() -> fieldsOf(table, DEFAULT))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("[b/k]", cause);
  }

  private static String randomField(Random random) {
    List<String> pieces = List.of("a", "é", " ", ",", ";", "\t", "\"", "\n", "\r\n", "\r", "#");
    return random
        .ints(random.nextInt(4), 0, pieces.size())
        .mapToObj(pieces::get)
        .collect(Collectors.joining());
  }

  @Test
  void writtenTablesReadBackWithAnySeparatorAndLineEnd() {
    var random = new Random(45);
    for (int round = 0; round < 300; round++) {
      String separator = List.of(",", ";", "\t", "|").get(round % 4);
      String end = List.of("\n", "\r\n", "\r").get(round % 3);
      int columns = 1 + random.nextInt(3);
      var rows = new ArrayList<List<String>>();
      var text = new StringBuilder();
      for (int row = 0; row < 4; row++) {
        rows.add(Stream.generate(() -> randomField(random)).limit(columns).toList());
        text.append(
            rows.getLast().stream()
                .map(each -> each.matches("[aé#]+") ? each : '"' + each.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining(separator, row == 0 ? "" : end, "")));
      }
      byte[] bytes = text.toString().getBytes(round % 5 == 0 ? UTF_16 : UTF_8);
      // With other separators, a few of these tables could be written without quoting too.
      CsvDialect dialect =
          CsvDialect.of(DEFAULT)
              .withoutTitleCheck()
              .withQuoting(separator.equals(",") ? Quoting.CHECKED : Quoting.ON);

      assertThat(recordsOf(round % 7 == 0 ? Texts.gzip(bytes) : bytes, dialect))
          .as("round %s: %s", round, text)
          .extracting(CsvRecord::fields)
          .isEqualTo(rows.subList(1, rows.size()));
    }
  }

  @Test
  void aRecordHasTheNamesOfItsColumnsAndItsLine() {
    byte[] table =
        "Title\n\nid, name,x,x\n1,\"Zoë\nB\",,\n \n\n2,5\" disk,,\n".getBytes(ISO_8859_1);
    List<CsvRecord> records = recordsOf(table, DEFAULT.withCharset(ISO_8859_1).withSkippedLines(1));

    assertThat(records).extracting(each -> each.get("name")).containsExactly("Zoë\nB", "5\" disk");
    assertThat(records).extracting(CsvRecord::line).containsExactly(4L, 8L);
    assertThatThrownBy(() -> records.getFirst().get("Name"))
        .hasMessageContaining("[id, name, x, x] has no column [Name]");
    assertThatThrownBy(() -> records.getFirst().get("x")).hasMessageContaining("more than one");
    assertThatThrownBy(() -> recordsOf(table, DEFAULT.withSkippedLines(1)))
        .hasMessageContaining("not valid UTF-8 at byte 25");
  }

  @Test
  void theSeparatorIsNamedDeclaredOrTheOnlyOneOfTheFirstRecord() {
    List<List<String>> expected = List.of(List.of("1", "2,5"));

    assertThat(fieldsOf("a;b\n1;2,5", DEFAULT)).isEqualTo(expected);
    assertThat(fieldsOf("sep=;\na;b,c\n1;2,5", DEFAULT)).isEqualTo(expected);
    assertThat(fieldsOf("1;2,5", DEFAULT.withSeparator(';').withoutHeader())).isEqualTo(expected);
    assertThat(fieldsOf("a,b\n", DEFAULT)).isEmpty();
    assertThat(fieldsOf("\n", DEFAULT)).isEmpty();
    assertRefused("a;b,c\n1;2,5", "has the separators [; ,]");
  }

  @Test
  void malformedRecordsAreErrorsThatNameTheirLine() {
    assertRefused("a,b\n1,2\n3\n", "line 3 of [b/k] has 1 fields, but line 1 has 2");
    assertRefused("Title\na,b\n", "line 2 of [b/k] has 2 fields, but line 1 has 1");
    assertRefused("a,b\n1,\"open\n2,3\n", "line 2");
    assertRefused("a,b\n1,\"x\"y\n", "line 2");
  }

  @Test
  void zerosOfTheFirstLineAreTextOnlyWithinQuotes() {
    CsvDialect dialect = CsvDialect.of(DEFAULT.withoutHeader());
    for (String field : List.of("a\0b\0c\0", "\"\0", "\0".repeat(1_000))) {
      String line = "x,\"" + field.replace("\"", "\"\"") + "\"\r\n";
      assertThat(recordsOf(line.getBytes(UTF_8), dialect))
          .extracting(CsvRecord::fields)
          .containsExactly(List.of("x", field));
    }
    for (String table : List.of("a,b\n", "\"a\",\"b\"\n", "ИТОГ,b\n")) {
      assertThatThrownBy(() -> recordsOf(table.getBytes(UTF_16LE), dialect))
          .hasMessageContaining("UTF-16 without a byte order mark");
    }
  }

  @Test
  void appendedUtf16IsRefusedEvenIfItsRowsHaveTheRightWidth() {
    String appended = new String("x\r\ny\r\n".getBytes(UTF_16LE), UTF_8);

    assertRefused("name\r\nfirst\r\n" + appended, "UTF-16 was appended");
  }

  @Test
  void fuzzedTablesGiveRecordsOrAnError() throws InterruptedException {
    Fuzz.of("files-text", RuntimeFailure.Invalid.class, input -> recordsOf(input, DEFAULT))
        .repeatably(3_000);
    CsvDialect lenient = CsvDialect.of(DEFAULT).withComments('#').withMaxSkipped(2);
    Fuzz.of("files-text", RuntimeFailure.Invalid.class, input -> recordsOf(input, lenient))
        .repeatably(1_000);
  }
}
