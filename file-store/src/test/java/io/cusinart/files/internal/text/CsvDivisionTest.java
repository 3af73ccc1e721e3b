package io.cusinart.files.internal.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import io.cusinart.files.CsvOptions;
import io.cusinart.files.CsvRecord;
import io.cusinart.files.Split;
import io.cusinart.files.internal.text.CsvDialect.Quoting;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A table that is read in ranges, or by the scanner of bytes, gives what the parser alone does. */
final class CsvDivisionTest {

  private static final CsvDialect PLAIN = CsvDialect.of(CsvOptions.DEFAULT);

  private final Logger logger = (Logger) LoggerFactory.getLogger(CsvRecords.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private int rounds;

  /** Thousands of records are skipped, so the warnings are kept from the console. */
  @BeforeEach
  void recordWarnings() {
    log.start();
    logger.addAppender(log);
    logger.setAdditive(false);
  }

  @AfterEach
  void printWarningsAgain() {
    logger.detachAppender(log);
    logger.setAdditive(true);
  }

  private List<String> takeWarnings() {
    List<String> lines = log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    log.list.clear();
    return lines;
  }

  /** An object whose streams return at most {@code maxRead} bytes at a time. */
  private static final class Stored {
    private final byte[] bytes;
    private final int maxRead;
    private final Set<String> topics = new HashSet<>();

    Stored(byte[] bytes, int maxRead) {
      this.bytes = bytes;
      this.maxRead = maxRead;
    }

    InputStream open(Split range) {
      int length = (int) Math.min(range.length(), bytes.length);
      return new ByteArrayInputStream(bytes, (int) range.offset(), length) {
        @Override
        public synchronized int read(byte[] target, int offset, int count) {
          return super.read(target, offset, Math.min(count, maxRead));
        }
      };
    }

    SplitText text(Split split) {
      return new SplitText(this::open, split, warning -> topics.add(warning.topic()));
    }

    List<Split> splits(int splitBytes) {
      return IntStream.iterate(0, at -> at < bytes.length, at -> at + splitBytes)
          .mapToObj(
              at -> new Split("b", "k", 1, at, Math.min(splitBytes, bytes.length - at), List.of()))
          .toList();
    }
  }

  private List<CsvRange> divide(Stored object, List<Split> splits, CsvDialect dialect) {
    rounds = 0;
    return CsvDivision.divide(
        splits,
        dialect,
        some -> {
          rounds++;
          return some.stream().map(each -> object.text(each).scan(dialect)).toList();
        });
  }

  /** Adds the records, and then the error if there is one. */
  private static void read(Supplier<Stream<CsvRecord>> reader, List<Object> target) {
    try (Stream<CsvRecord> records = reader.get()) {
      records.forEach(target::add);
    } catch (RuntimeFailure.Invalid refused) {
      target.add(String.valueOf(refused.getMessage()));
    }
  }

  /** Returns the number of ranges. */
  private int assertSameAsSequential(byte[] table, int splitBytes, CsvDialect dialect) {
    // The scanner never sees enough bytes of this object to accept a line.
    var trickling = new Stored(table, Long.BYTES);
    var expected = new ArrayList<Object>();
    read(() -> trickling.text(trickling.splits(1 << 20).getFirst()).records(dialect), expected);
    List<String> warnings = takeWarnings();

    var object = new Stored(table, Integer.MAX_VALUE);
    var actual = new ArrayList<Object>();
    List<CsvRange> ranges = divide(object, object.splits(splitBytes), dialect);
    ranges.forEach(
        each -> read(() -> object.text(each.split()).records(dialect, each, true), actual));

    Supplier<String> description =
        () ->
            "seed %s, %s, splits of %s:%n%s"
                .formatted(TestSeed.get(), dialect, splitBytes, new String(table, UTF_8));
    // A later range may find the end of the table again, and fail in the same way.
    assertThat(actual.stream().distinct().toList()).as(description).isEqualTo(expected);
    assertThat(actual.stream().filter(CsvRecord.class::isInstance))
        .as(description)
        .doesNotHaveDuplicates();
    assertThat(takeWarnings()).as(description).isEqualTo(warnings);
    assertThat(object.topics).as(description).isEqualTo(trickling.topics);
    return ranges.size();
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String randomText(Random random, List<String> pieces, int max) {
    return Stream.generate(() -> pick(random, pieces))
        .limit(random.nextInt(max + 1))
        .collect(Collectors.joining());
  }

  private static String randomField(Random random, String separator, boolean quotes) {
    if (!quotes || random.nextInt(4) > 0) {
      return randomText(random, List.of("a", "12", "word ", "é", "#", "-", "\u0001", "\u000E"), 4);
    }
    return '"' + randomText(random, List.of("a", "ü", "\"\"", separator, "\n", "\r\n"), 4) + '"';
  }

  private static byte[] randomTable(Random random, CsvDialect dialect, String separator) {
    int width = 1 + random.nextInt(5);
    List<String> ends = pick(random, List.of(List.of("\n"), List.of("\r\n"), List.of("\r", "\n")));
    List<String> flaws =
        List.of(
            "\"", "\"x\"y", "5\" ", separator, "\n", "# \"\n", "\n \n", "\uFEFF", "\0", "\uFFFD");
    int flawEvery = pick(random, List.of(5, 40, 200, 1_000_000));
    boolean quotes = random.nextInt(dialect.hasQuotes() ? 8 : 2) > 0;
    var text = new StringBuilder(pick(random, List.of("", "", "\uFEFF", "\n")));
    text.append(String.join(separator, List.of("a", "b", "c", "d", "e").subList(0, width)));
    for (int row = 100 + random.nextInt(150); row > 0; row--) {
      text.append(pick(random, ends));
      text.append(random.nextInt(flawEvery) == 0 ? pick(random, flaws) : "");
      text.append(
          Stream.generate(() -> randomField(random, separator, quotes))
              .limit(width)
              .collect(Collectors.joining(separator)));
    }
    byte[] bytes = text.append(randomText(random, ends, 2)).toString().getBytes(UTF_8);
    if (random.nextInt(20) == 0) {
      bytes[random.nextInt(bytes.length)] = (byte) 0xFF;
    }
    return bytes;
  }

  private static CsvDialect randomDialect(Random random) {
    CsvOptions options = CsvOptions.DEFAULT.withSkippedLines(random.nextInt(10) == 0 ? 2 : 0);
    options = random.nextInt(4) == 0 ? options.withoutHeader() : options;
    options = random.nextInt(8) == 0 ? options.withCharset(ISO_8859_1) : options;
    CsvDialect dialect =
        CsvDialect.of(options)
            .withQuoting(pick(random, List.of(Quoting.values())))
            .withMaxSkipped(pick(random, List.of(0, 2, 10, 1_000)));
    dialect = random.nextBoolean() ? dialect.withoutTitleCheck() : dialect;
    return random.nextInt(3) == 0 ? dialect.withComments(pick(random, List.of('#', 'é'))) : dialect;
  }

  @Test
  void rangesYieldTheRecordsLinesWarningsAndErrorOfASequentialRead() {
    var random = new Random(TestSeed.get());
    int divided = 0;
    for (int round = 0; round < 400; round++) {
      CsvDialect dialect = randomDialect(random);
      byte[] table = randomTable(random, dialect, pick(random, List.of(",", ";", "\t")));
      int splitBytes = round % 20 == 0 ? 7 : 50 + random.nextInt(500);
      divided += assertSameAsSequential(table, splitBytes, dialect) > 2 ? 1 : 0;
    }
    assertThat(divided).isGreaterThan(100);
  }

  private static String tableOf(String header, String record) {
    return header + record.repeat(1_000);
  }

  @Test
  void everySplitGetsItsRangeAlsoIfItBeginsWithinAQuotedField() {
    CsvDialect quoted = PLAIN.withQuoting(Quoting.ON);
    for (String record : List.of("1,one\n", "1,\"a\nb\"\r\n", "\"a,\n\"\"b\"\",c\n\",\"\"\n")) {
      byte[] table = tableOf("id,text\n", record).getBytes(UTF_8);

      assertThat(assertSameAsSequential(table, table.length / 9 + 1, quoted)).isEqualTo(9);
      assertThat(rounds).isEqualTo(record.contains("\"") ? 2 : 1);
    }
  }

  @Test
  void strayQuotesAreComparedAcrossRanges() {
    String table = tableOf("a;b\n", "1;2\n") + tableOf("3;5\" disk\n", "1;2\n");
    byte[] bytes = (table + tableOf("4;\"Heroes\"\n", "1;2\n")).getBytes(UTF_8);

    assertThat(assertSameAsSequential(bytes, 1_000, PLAIN)).isEqualTo(9);
  }

  @Test
  void aTableWithAWarningIsStillDivided() {
    byte[] table = tableOf("# item;size\n", "\"tube\";12\"\n").getBytes(UTF_8);

    assertThat(assertSameAsSequential(table, table.length / 9 + 1, PLAIN)).isEqualTo(9);
  }

  @Test
  void compressedAndWideTablesAreOneRange() {
    String table = tableOf("id,text\n", "1,\"é\nb\"\n");

    assertThat(assertSameAsSequential(Texts.gzip(table.getBytes(UTF_8)), 9, PLAIN)).isOne();
    assertThat(assertSameAsSequential(table.getBytes(UTF_16), 999, PLAIN)).isOne();
    assertThat(rounds).isOne();
  }

  @Test
  void theFirstSplitStillStandsForItsWholeObject() {
    var object = new Stored(tableOf("a,b\n", "1,2\n").getBytes(UTF_8), Integer.MAX_VALUE);
    List<Split> all = object.splits(1_000);
    var records = new ArrayList<Object>();
    for (CsvRange each :
        divide(object, List.of(all.get(2), all.get(0), all.get(1), all.get(3)), PLAIN)) {
      read(() -> object.text(each.split()).records(PLAIN, each, true), records);
    }

    assertThat(records).hasSize(1_000).doesNotHaveDuplicates();
  }
}
