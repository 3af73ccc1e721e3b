package io.cusinart.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategies;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import io.cusinart.files.internal.text.SplitText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The reader of CSV agrees with the writer of datasets, and with FastCSV. */
final class GeneratedTablesTest {

  private static final List<String> PIECES =
      List.of(
          "",
          " ",
          "a",
          "name",
          "12",
          "é😀",
          ",",
          ";",
          "\t",
          "|",
          "\"",
          "\n",
          "\r",
          "\r\n",
          "\\",
          "#",
          "# x",
          "// x",
          "-- x",
          "1,2\n3,4",
          "a;b\nc;d",
          "a\tb\nc\td",
          "a|b\nc|d");

  /** These have a meaning outside of quotes that FastCSV does not know. */
  private static final List<String> SIGNATURES =
      List.of(
          "sep=", "sep=;", "\uFEFF", "\n\uFEFF", "\0", "a\0b\0c\0d\0", "\3a\3b\3", "BZh91AY&SY");

  private final Random random = new Random(TestSeed.get());

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Each table uses few pieces, so that its lines resemble each other. Some reach the scanner. */
  private List<List<String>> randomTable(List<String> pieces) {
    List<String> own = Stream.generate(() -> pick(pieces)).limit(2 + random.nextInt(5)).toList();
    int width = 1 + random.nextInt(5);
    return Stream.generate(() -> Stream.generate(() -> randomField(own)).limit(width).toList())
        .limit(random.nextInt(30) == 0 ? 150 : 1 + random.nextInt(5))
        .toList();
  }

  private String randomField(List<String> pieces) {
    return Stream.generate(() -> pick(pieces))
        .limit(random.nextInt(3))
        .collect(Collectors.joining());
  }

  private static String describe(String table) {
    return "seed %s:%n%s".formatted(TestSeed.get(), table);
  }

  private static List<CsvRecord> read(String table, CsvFormat format) {
    byte[] bytes = table.getBytes(UTF_8);
    var split = new Split("b", "k", 1, 0, bytes.length, List.of());
    var text = new SplitText(_ -> new ByteArrayInputStream(bytes), split, _ -> {});
    try (var records = text.records(format.dialect())) {
      return records.toList();
    } catch (RuntimeFailure.Invalid refused) {
      throw new AssertionError(describe(table), refused);
    }
  }

  private static void assertReadBack(List<String> header, List<List<String>> rows)
      throws IOException {
    var text = new StringWriter();
    new PartFormat.Csv(header).write(rows.stream(), text);
    String table = text.toString();
    List<String> names = header.stream().map(String::strip).toList();

    assertThat(
            read(table, header.isEmpty() ? CsvFormat.DEFAULT.withoutHeader() : CsvFormat.DEFAULT))
        .as(() -> describe(table))
        .allMatch(each -> each.header().equals(names))
        .extracting(CsvRecord::fields)
        .isEqualTo(rows);
  }

  @Test
  void whateverADatasetWritesIsReadWithTheDefaults() throws IOException {
    List<String> pieces = Stream.concat(PIECES.stream(), SIGNATURES.stream()).toList();
    for (int round = 0; round < 2_000; round++) {
      List<List<String>> table = randomTable(pieces);
      assertReadBack(List.of(), table);
      assertReadBack(table.getFirst(), table.subList(1, table.size()));
    }
  }

  @Test
  void aWrittenHeaderIsNeverTakenForATitle() throws IOException {
    var rows = List.of(List.of("city", "n", "sum"), List.of("Alby", "1", "2"));
    for (String header : List.of("Sales,,", ",,", "a;b, , ", "-- a,b,c", " #a b,c,d", "// a,b,c")) {
      assertReadBack(List.of(header.split(",", -1)), rows);
    }
  }

  private String writeWithFastCsv(List<List<String>> rows, char separator) throws IOException {
    var text = new StringWriter();
    try (CsvWriter table =
        CsvWriter.builder()
            .fieldSeparator(separator)
            .lineDelimiter(pick(List.of(LineDelimiter.LF, LineDelimiter.CRLF, LineDelimiter.CR)))
            .quoteStrategy(pick(List.of(QuoteStrategies.values())))
            .build(text)) {
      table.writeRecord(List.of("a", "b", "c", "d", "e").subList(0, rows.getFirst().size()));
      rows.forEach(table::writeRecord);
    }
    return text.toString();
  }

  @Test
  void fieldsAndLineNumbersAreThoseOfFastCsv() throws IOException {
    for (int round = 0; round < 2_000; round++) {
      char separator = pick(List.of(',', ';', '\t', '|', ':'));
      String written = writeWithFastCsv(randomTable(PIECES), separator);
      String ended = random.nextBoolean() ? written : written.replaceFirst("[\r\n]+\\z", "");
      // No writer leaves a quote in a field that is not enclosed, but both readers accept it.
      String table = ended.replace("12", "12\"\"");
      CsvFormat format = CsvFormat.DEFAULT.withSeparator(separator).withoutHeader();
      format = separator == '\t' || separator == '|' ? format.withQuotes() : format;

      try (var expected = CsvReader.builder().fieldSeparator(separator).ofCsvRecord(table)) {
        assertThat(read(table, random.nextBoolean() ? format : format.withoutTitleCheck()))
            .as(() -> describe(table))
            .map(each -> List.<Object>of(each.line(), each.fields()))
            .isEqualTo(
                expected.stream()
                    .map(each -> List.<Object>of(each.getStartingLineNumber(), each.getFields()))
                    .toList());
      }
    }
  }
}
