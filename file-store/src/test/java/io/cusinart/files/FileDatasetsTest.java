package io.cusinart.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.LogRecorder;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.internal.text.InputWarning;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FileDatasetsTest {

  @RegisterExtension final LogRecorder warnings = new LogRecorder(InputWarning.class.getName());

  private FilesCluster cluster;
  private ExecutionEngine engine;
  private ObjectStore store;

  private record Sale(String customer, long cents) {
    static Sale parse(String line) {
      int comma = line.indexOf(',');
      return new Sale(line.substring(0, comma), Long.parseLong(line.substring(comma + 1)));
    }
  }

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = new FilesCluster(directory, "").start("one");
    engine = cluster.node("one").engine();
    store = cluster.store("one");
    Stream.of("sales", "tables", "texts").forEach(store::createBucket);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private List<String> linesOf(String bucket, String prefix) {
    return FileDatasets.lines(engine, store.splits(bucket, prefix)).toList();
  }

  private Dataset<String> numbers(int count) {
    return Dataset.of(engine, IntStream.range(0, count).mapToObj(String::valueOf).toList(), count);
  }

  @Test
  void totalsAreReadFromAnyTextAndWrittenAsParts() {
    store.put("sales", "a", "\uFEFFZoë,1\r\nBo,2\r\n".getBytes(UTF_8));
    store.put("sales", "b", "\uFEFFZoë,10\rBo,20".getBytes(UTF_16LE));
    // tag::totals
    var totals =
        FileDatasets.lines(engine, store.splits("sales", SplitOptions.ofPrefix("")))
            .map(Sale::parse)
            .reduceByKey(Sale::customer, Sale::cents, Long::sum);
    FileDatasets.write(totals.map(e -> e.getKey() + "," + e.getValue()), "results", "totals/");
    // end::totals

    assertThat(linesOf("results", "totals/")).containsExactlyInAnyOrder("Zoë,11", "Bo,22");
  }

  @Test
  void textInAnotherCharsetNeedsItsName() {
    store.put("texts", "latin", "Zoë\n".getBytes(ISO_8859_1));
    List<Split> splits = store.splits("texts", "latin");

    assertThat(FileDatasets.lines(engine, splits, ISO_8859_1).toList()).containsExactly("Zoë");
    assertThatThrownBy(FileDatasets.lines(engine, splits)::count)
        .hasMessageContainingAll("texts/latin", "UTF-8");
  }

  @Test
  void tablesAreReadWithQuotedLineBreaksAndWrittenWithAHeader() {
    store.put("tables", "in/a", "\uFEFFcity;cents\r\n\"Os\r\nlo\";1\r\nRome;2\r\n".getBytes(UTF_8));
    store.put("tables", "in/b", "cents,city\n4,Rome".getBytes(UTF_8));
    // tag::csv
    Dataset<List<String>> rows =
        FileDatasets.records(engine, store.splits("tables", SplitOptions.ofPrefix("in/")))
            .withShufflePartitions(4) // the result has 4 files, however many are read
            .reduceByKey(row -> row.get("city"), row -> Long.valueOf(row.get("cents")), Long::sum)
            .map(total -> List.of(total.getKey(), total.getValue().toString()));
    FileDatasets.writeRecords(rows, List.of("city", "total"), "tables", "out/");
    // end::csv

    assertThat(
            FileDatasets.records(engine, store.splits("tables", "out/"))
                .map(row -> row.get("city") + "=" + row.get("total"))
                .toList())
        .containsExactlyInAnyOrder("Os\r\nlo=1", "Rome=6");
  }

  private static int countPartitions(Dataset<?> dataset) {
    return dataset.collectPartitions((index, _, _) -> index).size();
  }

  /** Counts the copies of a function that get an element, without looking at the partitions. */
  private static long countTasks(Dataset<?> dataset) {
    var calls = new int[1];
    return dataset.filter(_ -> calls[0]++ == 0).count();
  }

  /** Returns one small object as if it were many. */
  private List<Split> copiesOfADay(int count) {
    store.put("tables", "day", "year\n2026\n1\n".getBytes(UTF_8));
    return Collections.nCopies(count, store.splits("tables", "day").getFirst());
  }

  @Test
  void aProgramSeesOnePartitionForEachSmallObject() {
    List<Split> splits = copiesOfADay(64);
    Dataset<String> lines = FileDatasets.lines(engine, splits).filter(line -> !line.equals("year"));
    Dataset<String> fields = FileDatasets.records(engine, splits).map(row -> row.get(0));

    for (Dataset<String> days : List.of(lines, fields)) {
      Dataset<Integer> indexes = days.mapPartitions((i, part, _) -> part.skip(1).map(_ -> i));
      assertThat(indexes.toList()).isEqualTo(IntStream.range(0, 64).boxed().toList());
      assertThat(days.map(_ -> 0).union(indexes).distinct().count()).isEqualTo(64);
      assertThat(days.union(days).aggregate(_ -> 1, Integer::sum)).isEqualTo(128);
      assertThat(countPartitions(days.distinct())).isEqualTo(64);
      try (Dataset<String> cached = days.cache()) {
        assertThat(countPartitions(cached)).isEqualTo(64);
      }
    }
    assertThat(FileDatasets.write(lines, "texts", "days/")).hasSize(64);
  }

  @Test
  @Tag("slow")
  void aMapperOfTooWideAShuffleStillCallsAFunctionForEachObject() {
    Dataset<String> days = FileDatasets.lines(engine, copiesOfADay(1_000));
    var calls = new int[1];
    Dataset<Integer> indexes =
        days.mapPartitions((i, part, _) -> part.skip(2).map(_ -> i + calls[0]++));
    List<Integer> all = IntStream.range(0, 1_000).boxed().toList();

    assertThat(
            indexes
                .union(numbers(1).map(_ -> 0))
                .repartition(251)
                .withShufflePartitions(1)
                .distinct()
                .count())
        .isEqualTo(1_000);
    try (Dataset<Integer> cached = indexes.cache()) {
      assertThat(cached.groupBy(_ -> 0).toList().getFirst().getValue()).isEqualTo(all);
    }
    // Only the last object has a key of the right type, so all summaries must be awaited.
    Dataset<Object> last = Dataset.of(engine, List.of(999), 1);
    assertThat(indexes.semiJoin(last, i -> i == 999 ? i : "other").toList()).containsExactly(999);
    Dataset<String> failing =
        days.mapPartitions((i, part, _) -> {
          if (i == 5) {
            throw new IOException("bad day");
          }
          return part;
        });
    assertThatThrownBy(failing.distinct()::count)
        .hasMessageContainingAll("java.io.IOException at", "bad day (in [tables/day])");
    assertThatThrownBy(indexes.map(i -> 1 / (i - 5)).distinct()::count)
        .hasMessageContaining("(at line 3 of [tables/day])");
  }

  @Test
  void smallObjectsArePackedAndFailuresStillNameTheirObjectAndLine() {
    var expected = new ArrayList<String>();
    for (int i = 100; i < 228; i++) {
      store.put("tables", "small/" + i, "n\n%s\n-%s\n".formatted(i, i).getBytes(UTF_8));
      expected.addAll(List.of("" + i, "-" + i));
    }
    List<Split> splits = store.splits("tables", "small/");
    Dataset<String> lines = FileDatasets.lines(engine, splits).filter(line -> !line.equals("n"));
    Dataset<String> fields = FileDatasets.records(engine, splits).map(row -> row.get("n"));

    for (Dataset<String> numbers : List.of(lines, fields)) {
      assertThat(countTasks(numbers)).isEqualTo(32);
      assertThat(numbers.toList()).isEqualTo(expected);
      for (int bad : List.of(104, 106, 107)) {
        assertThatThrownBy(numbers.map(each -> 1 / (Integer.parseInt(each) + bad))::count)
            .hasMessageContaining("(at line 3 of [tables/small/%s])".formatted(bad));
      }
    }
    assertThat(countTasks(FileDatasets.lines(engine, splits.subList(0, 20)))).isEqualTo(20);
  }

  /** Returns the splits that an object would have if chunks had this size. */
  private List<Split> putInSplits(String key, String text, int splitBytes) {
    ObjectInfo object = store.put("tables", key, text.getBytes(UTF_8));
    return LongStream.iterate(0, at -> at < object.size(), at -> at + splitBytes)
        .mapToObj(at -> new Split("tables", key, object.version(), at, splitBytes, List.of()))
        .toList();
  }

  @Test
  void aLargeTableIsReadInParallelAndFailsOnlyWhenItIsComputed() {
    String table = "id,note,more\n" + "1,\"a\nb\",\n2,c,d\n".repeat(1_000);
    List<Split> splits = putInSplits("large", table, 3_001);
    Dataset<CsvRecord> records = FileDatasets.records(engine, splits);

    assertThat(records.collectPartitions((_, part, _) -> part.count()))
        .containsExactly(2_000L, 0L, 0L, 0L, 0L, 0L);
    assertThat(records.mapPartitions((_, part, _) -> part.limit(1)).repartition(2).count()).isOne();
    assertThat(countTasks(records)).isEqualTo(6);
    try (Stream<CsvRecord> sequential = store.records(splits.getFirst())) {
      assertThat(records.toList()).isEqualTo(sequential.toList());
    }
    Dataset<CsvRecord> broken =
        FileDatasets.records(engine, putInSplits("large", table + "3\n" + table, 3_001));
    assertThatThrownBy(broken::count).hasMessageContaining("line 3002 of [tables/large] has 1");
  }

  private List<String> warningsOf(String prefix) {
    return warnings.lines().stream().filter(line -> line.contains("[tables/" + prefix)).toList();
  }

  @Test
  void aDatasetWarnsOnceIfOneTaskGetsATableOfSeveralSplits() {
    List<Split> splits = putInSplits("undivided", "a,b\n" + "1,2\n".repeat(2_000), 3_001);
    List<Split> whole =
        store.splits("tables", SplitOptions.ofPrefix("undivided").withWholeObjects());
    List<Consumer<Dataset<CsvRecord>>> operations =
        List.of(
            rows -> rows.aggregate(Stream::count, Long::sum),
            rows -> rows.mapPartitions((_, part, _) -> part).groupBy(_ -> 0).count(),
            rows -> rows.union(rows).cache().close(),
            rows -> FileDatasets.write(rows.map(row -> row.get("a")), "tables", "column/"));

    for (int i = 0; i < operations.size(); i++) {
      Consumer<Dataset<CsvRecord>> operation = operations.get(i);
      Dataset<CsvRecord> rows = FileDatasets.records(engine, splits);
      operation.accept(rows.repartition(3));
      operation.accept(FileDatasets.records(engine, whole));
      assertThat(warningsOf("undivided")).hasSize(i);

      operation.accept(rows);
      operation.accept(rows);
      assertThat(warningsOf("undivided"))
          .hasSize(i + 1)
          .allMatch(line -> line.contains("repartition(3)"));
    }
  }

  @Test
  void eachObjectWithMergedRowsGetsOneWarning() {
    String table = "id;title;kind\n1;\"Night Train;song\n2;Blue;song\n3;Single 12\";record\n";
    List<String> keys = List.of("merged/1", "merged/2");
    keys.forEach(key -> store.put("tables", key, table.getBytes(UTF_8)));
    Dataset<CsvRecord> rows = FileDatasets.records(engine, store.splits("tables", "merged/"));

    assertThat(rows.union(rows).count()).isEqualTo(4);

    assertThat(keys).allSatisfy(key -> assertThat(warningsOf(key)).hasSize(1));
  }

  @Test
  void storedRecordsShareTheirHeader() {
    store.put("tables", "shared", ("a,b,c\n" + "1,\"2\"\"\",3\n".repeat(200)).getBytes(UTF_8));
    List<Split> splits = store.splits("tables", "shared");

    try (Dataset<CsvRecord> cached = FileDatasets.records(engine, splits).cache()) {
      List<CsvRecord> all = cached.toList();

      assertThat(all.getLast())
          .isEqualTo(new CsvRecord(List.of("a", "b", "c"), List.of("1", "2\"", "3"), 201));
      assertThat(all.getLast().header()).isSameAs(all.get(all.size() - 2).header());
    }
  }

  @Test
  void distinctIgnoresTheLineOfARecordAndOtherKeysAreWarnedOfOnce() {
    store.put("tables", "twice", "a,b\n1,2\n1,2\n".getBytes(UTF_8));
    Dataset<CsvRecord> rows = FileDatasets.records(engine, store.splits("tables", "twice"));
    int earlier = warnings.lines().size();

    assertThat(rows.groupBy(CsvRecord::fields).count()).isOne();
    store.put("tables", "other", "b,a\n0,0\n1,2\n".getBytes(UTF_8));
    Dataset<CsvRecord> other = FileDatasets.records(engine, store.splits("tables", "other"));
    assertThat(
            rows.union(other)
                .union(rows)
                .distinct()
                .map(row -> row.line() + ":" + row.get("a"))
                .toList())
        .containsExactlyInAnyOrder("2:1", "2:0", "3:2");
    assertThat(warnings.lines()).hasSize(earlier);
    assertThat(rows.groupBy(row -> Map.entry(0, List.of(row))).count()).isEqualTo(2);
    assertThat(warnings.lines()).last().asString().contains("use CsvRecord::fields");
    assertThat(rows.union(rows).groupBy(row -> row).count()).isEqualTo(2);
    assertThat(warnings.lines()).hasSize(earlier + 1);
  }

  @Test
  void anyFieldsAreReadBackUnchanged() {
    List<String> pieces =
        List.of("", " ", "a", "é", ",", ";", "\t", "|", "\"", "\r", "\n", "#", "sep=", "\uFEFF");
    var random = new Random(1);
    for (int width = 1; width <= 2; width++) {
      int fields = width;
      List<List<String>> rows =
          Stream.generate(() ->
                  Stream.generate(() ->
                          pieces.get(random.nextInt(pieces.size()))
                              + pieces.get(random.nextInt(pieces.size())))
                      // The store drops a byte order mark at the start of any line.
                      .filter(field -> !field.matches("[\r\n]\uFEFF"))
                      .limit(fields)
                      .toList())
              .limit(1_000)
              .toList();
      FileDatasets.writeRecords(Dataset.of(engine, rows, 10), List.of(), "tables", "random/");

      var read =
          FileDatasets.records(
              engine, store.splits("tables", "random/"), CsvFormat.DEFAULT.withoutHeader());
      assertThat(read.map(CsvRecord::fields).toList()).isEqualTo(rows);
    }
  }

  @Test
  void aRepeatedWriteDeletesOnlyTheStaleParts() {
    store.put("texts", "again/part-00003.txt", new byte[0]);
    store.put("texts", "again/more/part-00003", new byte[0]);
    FileDatasets.write(numbers(4), "texts", "again/");

    assertThat(FileDatasets.write(numbers(2), "texts", "again/"))
        .containsExactly("again/part-00000", "again/part-00001");
    assertThat(linesOf("texts", "again/")).containsExactly("0", "1");
    assertThat(store.list("texts", "again/")).hasSize(4);
    FileDatasets.write(numbers(1).filter(_ -> false), "texts", "again/");
    assertThat(linesOf("texts", "again/")).isEmpty();
  }

  private int unfinishedUploads() {
    try (var s3 = cluster.s3("one")) {
      return s3.listMultipartUploads(request -> request.bucket("texts")).uploads().size();
    }
  }

  @Test
  void aDatasetCanReplaceItsOwnInput() {
    FileDatasets.write(numbers(12), "texts", "own/");

    // In this order, the first tasks write the keys that the last ones read.
    List<Split> splits = store.splits("texts", "own/").reversed();
    FileDatasets.write(
        FileDatasets.lines(engine, splits).filter(line -> line.length() == 1), "texts", "own/");

    assertThat(String.join("", linesOf("texts", "own/"))).isEqualTo("9876543210");
  }

  @Test
  void aWriteThatFailsChangesNothingAndLeavesNothing() {
    FileDatasets.write(numbers(12), "texts", "daily/");
    List<ObjectInfo> before = store.list("texts", "daily/");
    Dataset<String> failing = numbers(12).map(line -> "new " + 1 / (11 - Integer.parseInt(line)));

    assertThatThrownBy(() -> FileDatasets.write(failing, "texts", "daily/"))
        .hasMessageContaining("by zero");

    assertThat(store.list("texts", "daily/")).isEqualTo(before);
    assertThat(unfinishedUploads()).isZero();
  }

  @Test
  void ofTwoOverlappingWritesTheOneThatEndsLaterRemainsWhole() {
    // The last task of the first write runs the whole second one.
    Dataset<String> first =
        numbers(6)
            .mapPartitions((index, part, task) -> {
              if (index == 5) {
                var second = Dataset.of(task.engine(), Collections.nCopies(8, "second"), 8);
                FileDatasets.write(second, "texts", "both/");
              }
              return part;
            });

    FileDatasets.write(first, "texts", "both/");

    assertThat(linesOf("texts", "both/")).containsExactly("0", "1", "2", "3", "4", "5");
  }

  @Test
  void aMistypedInputDoesNotReplaceAnEarlierResult() {
    FileDatasets.write(numbers(2), "texts", "report/");
    Dataset<String> typo = FileDatasets.lines(engine, store.splits("sales", "dais/"));

    try (Dataset<String> cached = typo.cache()) {
      for (Dataset<String> derived :
          List.of(
              typo,
              cached.groupBy(line -> line).map(group -> group.getKey()),
              numbers(2).join(typo, line -> line, line -> line, (left, _) -> left))) {
        assertThatThrownBy(() -> FileDatasets.write(derived, "texts", "report/"))
            .isInstanceOf(RuntimeFailure.Invalid.class)
            .hasMessageContainingAll("lines at FileDatasetsTest.java:", "[texts/report/]");
      }
    }
    assertThatThrownBy(
            () -> FileDatasets.writeRecords(typo.map(List::of), List.of("a"), "texts", "report/"))
        .hasMessageContaining("has no input");
    assertThat(linesOf("texts", "report/")).containsExactly("0", "1");
    for (int run = 0; run < 2; run++) {
      assertThat(FileDatasets.write(typo, "texts", "none/")).containsExactly("none/part-00000");
    }
  }

  @Test
  void aTaskThatFailsHalfWayAndIsRetriedLeavesOneCopy() {
    Dataset<String> flaky =
        numbers(2)
            .withJobOptions(JobOptions.DEFAULT.withTasks(Options.DEFAULT.withRetryOfFailures()))
            .mapPartitions((_, part, task) ->
                Stream.concat(
                    part, Stream.of(task.attempt() - 1).map(retries -> "end" + 0 / retries)));

    FileDatasets.write(flaky, "texts", "retried/");

    assertThat(linesOf("texts", "retried/")).containsExactly("0", "end0", "1", "end0");
  }

  @Test
  void badNamesTextAndRecordsAreRefusedWithTheCause() {
    assertThatThrownBy(() -> FileDatasets.write(numbers(1), "Texts", ""))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("a bucket's name");
    for (String cut : List.of("a\uD83D", "\uD83D" + "a".repeat(20_000))) {
      assertThatThrownBy(() -> FileDatasets.write(numbers(1).map(_ -> cut), "texts", "bad/"))
          .hasMessageContaining("[texts/bad/part-00000] has half of a surrogate pair");
    }
    assertThatThrownBy(() ->
            FileDatasets.writeRecords(numbers(1).map(List::of), List.of("a", "b"), "texts", "bad/"))
        .hasMessageContaining("has 1 fields, but needs 2 like the header");
    assertThat(store.list("texts", "bad/")).isEmpty();
  }
}
