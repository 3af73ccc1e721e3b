package io.cusinart.files;

import static io.cusinart.files.FilesCluster.assertContent;
import static io.cusinart.files.FilesCluster.await;
import static io.cusinart.files.FilesCluster.randomBytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.LogRecorder;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.text.InputWarning;
import io.cusinart.files.internal.text.SplitSelection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The Java API on a client and in tasks, with two nodes that hold the data. */
@Tag("cluster")
@Tag("slow")
@Tag("client")
final class ObjectStoreTest extends ClientOfTwoNodes {

  private static final String B = "bucket";
  private static final int CHUNK = ChunkLocation.MAX_BYTES;

  @RegisterExtension final LogRecorder log = new LogRecorder(SplitSelection.class.getName());
  @RegisterExtension final LogRecorder warnings = new LogRecorder(InputWarning.class.getName());

  ObjectStoreTest() throws IOException {
    super(B);
  }

  private static List<String> shortLines(Split split, TaskContext task) {
    try (var lines = task.service(ObjectStore.class).lines(split)) {
      return lines.filter(each -> each.length() < 100).toList();
    }
  }

  @Test
  void tasksReadLinesAcrossTheBoundaryOfChunks() throws IOException {
    String filler = ("x".repeat(1_023) + "\n").repeat(CHUNK / 1_024 - 1) + "x".repeat(1_010) + "\n";
    store.put(B, "text/a", ("\uFEFFfirst\r\n" + filler + "é😀 crosses\r\nlast").getBytes(UTF_8));
    store.put(B, "text/empty", new byte[0]);
    try (ObjectWriter writer = store.create(B, "text/z.gz");
        var gzip = new GZIPOutputStream(writer)) {
      gzip.write("zipped\n".getBytes(UTF_8));
      gzip.finish();
      writer.commit();
    }
    List<Split> splits = store.splits(B, "text/");

    assertThat(splits).extracting(Split::offset).containsExactly(0L, (long) CHUNK, 0L);
    assertThat(splits.getFirst().holders()).containsExactly(new NodeId("a"), new NodeId("b"));
    assertThat(client.engine().mapAll(ObjectStoreTest::shortLines, splits))
        .containsExactly(List.of("first", "é😀 crosses"), List.of("last"), List.of("zipped"));
    store.put(B, "text/z.gz", "not gzip".getBytes(UTF_8));
    assertThatThrownBy(() -> client.engine().mapAll(ObjectStoreTest::shortLines, splits))
        .hasMessageContaining("[bucket/text/z.gz] was replaced");
    assertThat(store.lines(store.splits(B, "text/z").getFirst())).containsExactly("not gzip");
  }

  @Test
  void tasksReadRecordsOfAnObjectThatIsUploadedAgainWithTheSameBytes() {
    byte[] table = "id,note\n1,\"a\nb\"\n".getBytes(UTF_8);
    store.put(B, "tables/a.csv", table);
    List<Split> splits = store.splits(B, SplitOptions.ofGlob("tables/*.csv"));
    CsvFormat format = CsvFormat.DEFAULT.withSeparator(',');
    DistributedComputation<Split, List<CsvRecord>> read =
        (split, task) -> {
          try (var records = task.service(ObjectStore.class).records(split, format)) {
            return records.toList();
          }
        };
    store.put(B, "tables/a.csv", table);
    store.put(B, "tables/a.csv", table);

    assertThat(client.engine().mapAll(read, splits))
        .containsExactly(List.of(new CsvRecord(List.of("id", "note"), List.of("1", "a\nb"), 2)));
    store.put(B, "tables/a.csv", new byte[table.length]);
    assertThatThrownBy(() -> store.records(splits.getFirst()).close())
        .hasMessageContaining("was replaced");
  }

  @Test
  void aFormatIsSentToTasksAndDatasets() {
    store.put(B, "export.tsv", "# today\nid\ttitle\n1\t\"Heroes\"\n2\n".getBytes(UTF_8));
    List<Split> splits = store.splits(B, "export.tsv");
    // tag::format
    CsvFormat export =
        CsvFormat.DEFAULT.withoutQuotes().withComments('#').withInvalidRecordsSkipped(10);
    // end::format
    DistributedComputation<Split, List<CsvRecord>> read =
        (split, task) -> {
          try (var records = task.service(ObjectStore.class).records(split, export)) {
            return records.toList();
          }
        };
    var expected = new CsvRecord(List.of("id", "title"), List.of("1", "\"Heroes\""), 3);

    assertThat(client.engine().mapAll(read, splits)).containsExactly(List.of(expected));
    assertThat(FileDatasets.records(client.engine(), splits, export).toList())
        .containsExactly(expected);
  }

  private List<String> warningsOf(String prefix) {
    return warnings.lines().stream().filter(line -> line.contains(prefix)).toList();
  }

  @Test
  void eachProgramGetsOneWarningForAllObjectsOfATable() {
    for (int day = 0; day < 6; day++) {
      store.put(B, "doubtful/" + day, "# x,y\n1,2\n".getBytes(UTF_8));
    }
    List<Split> splits = store.splits(B, "doubtful/");
    DistributedComputation<Split, Long> count =
        (split, task) -> {
          try (var records = task.service(ObjectStore.class).records(split)) {
            return records.count();
          }
        };

    assertThat(client.engine().mapAll(count, splits)).containsOnly(1L);
    assertThat(warningsOf("doubtful/")).singleElement().asString().contains("withoutTitleCheck");
    // The client would log it now if only a worker had done so.
    assertThat(store.records(splits.getFirst())).hasSize(1);
    assertThat(warningsOf("doubtful/")).hasSize(1);
    assertThat(cluster.node("a").engine().mapAll(count, splits)).containsOnly(1L);
    assertThat(warningsOf("doubtful/")).hasSize(2);
  }

  @Test
  void theFailureOfADatasetNamesTheObjectAndTheLine() {
    store.put(B, "bad.csv", "n,note\n1,\"a\nb\"\n\nn/a,c\n".getBytes(UTF_8));
    ExecutionEngine engine = client.engine();
    List<Split> table = store.splits(B, "bad.csv");
    for (var records :
        List.of(
            FileDatasets.records(engine, table),
            FileDatasets.records(engine, table, CsvFormat.DEFAULT))) {
      assertThatThrownBy(records.groupBy(row -> Long.valueOf(row.get("n")))::count)
          .hasMessageContaining("\"n/a\" (at line 5 of [bucket/bad.csv])");
    }
    assertThatThrownBy(FileDatasets.lines(engine, table).map(line -> line.charAt(0))::count)
        .hasMessageContaining("(at line 4 of [bucket/bad.csv])");

    var rest = new Split(B, "bad.csv", table.getFirst().version(), 9, 9, List.of());
    assertThatThrownBy(FileDatasets.lines(engine, List.of(rest)).map(line -> line.charAt(0))::count)
        .hasMessageContaining("(at line 4 of [bucket/bad.csv])");
  }

  @Test
  void aSelectionWithoutSplitsIsLogged() {
    store.put(B, "few/_SUCCESS", new byte[1]);
    assertThat(store.splits(B, "few/*")).isEmpty();
    assertThat(store.splits(B, SplitOptions.ofGlob("few/*"))).isEmpty();
    assertThat(store.splits(B, SplitOptions.ofGlob("few/*.csv"))).isEmpty();
    assertThat(store.splits(B, "few/_SUCCESS")).hasSize(1);

    assertThat(log.lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("[few/*]", "use SplitOptions.ofGlob"),
            line -> assertThat(line).contains("only hidden files match"),
            line -> assertThat(line).contains("keys such as [few/_SUCCESS]"));
  }

  @Test
  void prefixSkipsTheHiddenFilesThatItDoesNotName() {
    store.put(B, "edited/may.csv", new byte[1]);
    store.put(B, "edited/.saved/may.csv", new byte[1]);

    assertThat(store.splits(B, SplitOptions.ofPrefix("edited/"))).hasSize(1);
    assertThat(store.splits(B, SplitOptions.ofPrefix("edited/").withHiddenFiles())).hasSize(2);
    assertThat(store.splits(B, "edited/.saved/")).hasSize(1);
    assertThat(store.splits(B, "edited/")).extracting(Split::key).containsExactly("edited/may.csv");
    assertThat(warningsOf("edited/")).isEmpty();
  }

  @Test
  void positionalWritesAndReadsMatchAnArray() throws IOException {
    var model = new byte[0];
    int[][] writes = {
      {5, 3}, {8, 2}, {0, 1}, {CHUNK - 2, 5}, {CHUNK + 1, 1}, {CHUNK + 9, 0}, {CHUNK - 1, 1}
    };
    for (int[] each : writes) {
      byte[] bytes = randomBytes(each[1]);
      model = Arrays.copyOf(model, Math.max(model.length, each[0] + each[1]));
      System.arraycopy(bytes, 0, model, each[0], each[1]);
      assertThat(store.write(B, "file", each[0], ByteBuffer.wrap(bytes)).size())
          .isEqualTo(model.length);
    }
    var buffer = ByteBuffer.allocate(20);

    assertContent(store, B, "file", model);
    assertThat(store.splits(B, "file")).hasSize(2);
    assertThat(store.read(B, "file", CHUNK - 3, buffer)).isEqualTo(12);
    assertThat(buffer.flip()).isEqualTo(ByteBuffer.wrap(model, CHUNK - 3, 12));
    assertThat(store.read(B, "file", model.length, buffer.clear())).isEqualTo(-1);
  }

  @Test
  void aSplitGivesAccessToAllBytesOfItsVersion() {
    byte[] content = randomBytes(200_000);
    long version = store.put(B, "columns", content).version();
    var split = new Split(B, "columns", version, 10, 5, List.of());
    var buffer = ByteBuffer.allocateDirect(150_000);

    assertThat(store.read(split, 3, buffer)).isEqualTo(150_000);
    assertThat(buffer.flip()).isEqualTo(ByteBuffer.wrap(content, 3, 150_000));
    assertThat(store.read(split, 199_992, buffer.clear().position(2))).isEqualTo(8);
    assertThat(buffer.flip().position(2)).isEqualTo(ByteBuffer.wrap(content, 199_992, 8));
    assertThat(store.read(split, 199_999, ByteBuffer.allocate(0))).isZero();
    assertThat(store.read(split, 200_000, buffer.clear())).isEqualTo(-1);
    assertThat(store.read(split, Long.MAX_VALUE, buffer)).isEqualTo(-1);
    assertThatThrownBy(() -> store.read(split, -1, buffer)).hasMessageContaining("0 or more");
    store.put(B, "columns", new byte[200_000]);
    assertThatThrownBy(() -> store.read(split, 0, buffer)).hasMessageContaining("was replaced");
  }

  @Test
  void concurrentPositionalWritesAreAllKept() throws IOException {
    try (var threads = Executors.newFixedThreadPool(6)) {
      for (byte i = 0; i < 6; i++) {
        byte value = i;
        threads.execute(() -> store.write(B, "shared", value, ByteBuffer.wrap(new byte[] {value})));
      }
    }
    assertContent(store, B, "shared", new byte[] {0, 1, 2, 3, 4, 5});
  }

  @Test
  void openStreamsOutlastCollectionButThoseOfAnEndedTaskDoNot() throws IOException {
    byte[] content = randomBytes(1 << 20);
    store.put(B, "deleted", content);
    try (InputStream reader = store.open(B, "deleted");
        ObjectWriter writer = store.create(B, "slow")) {
      writer.write(content);
      store.delete(B, "deleted");
      List<Path> before = cluster.chunks("a");
      store.put(B, "leaked", content);
      var leaked = new ArrayList<>(cluster.chunks("a"));
      leaked.removeIf(each -> before.contains(each) || each.toString().endsWith(".upload"));
      DistributedComputation<String, Integer> leak =
          (key, task) -> task.service(ObjectStore.class).open(B, key).read();
      client.engine().submit(leak, "leaked").join();
      store.delete(B, "leaked");

      await(() -> assertThat(leaked).singleElement().matches(Files::notExists));

      assertThat(Arrays.equals(reader.readAllBytes(), content)).isTrue();
      assertThat(store.stat(B, "slow")).isEmpty();
      writer.commit();
    }
    assertContent(store, B, "slow", content);
  }

  @Test
  void wrongArgumentsAreExplained() {
    assertThatThrownBy(() -> store.createBucket("Upper")).hasMessageContaining("3 to 63 of a-z");
    assertThatThrownBy(() -> store.put("absent", "k", new byte[1]))
        .hasMessageContaining("create it first");
    assertThatThrownBy(() -> store.put(B, "\uD800", new byte[1]))
        .hasMessageContaining("valid Unicode");
    assertThatThrownBy(() -> store.write(B, "k", -1, ByteBuffer.allocate(1)))
        .hasMessageContaining("begins at -1");
    assertThatThrownBy(() -> store.open(B, "absent").close())
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage("the object [absent] does not exist");
    assertThat(store.buckets()).containsExactly(B);
  }

  @Test
  void aLocalClusterStartsTheStoreOnDemand() {
    try (LocalCluster local = Cusinart.local(1)) {
      ObjectStore own = local.service(ObjectStore.class);
      own.createBucket(B);
      ObjectInfo written = own.put(B, "k", new byte[3]);

      assertThat(own.list(B, "")).containsExactly(written);
    }
  }
}
