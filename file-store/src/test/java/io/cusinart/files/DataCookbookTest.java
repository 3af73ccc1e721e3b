package io.cusinart.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.hardwood.InputFile;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowGroupPredicate;
import dev.hardwood.reader.RowReader;
import dev.hardwood.schema.ColumnProjection;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.TaskContext;
import io.cusinart.core.program.PerWorker;
import io.cusinart.dataflow.Dataset;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.duckdb.DuckDBDriver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The cookbook's recipes for data in other formats and places; it quotes the tagged regions. */
@Tag("cluster")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DataCookbookTest {

  private static final int ROWS = 20_000;

  private FilesCluster cluster;
  private ExecutionEngine engine;
  private ObjectStore store;

  record Sale(String city, long cents) {
    static Sale parse(String line) {
      int comma = line.indexOf(',');
      return new Sale(line.substring(0, comma), Long.parseLong(line.substring(comma + 1)));
    }
  }

  @BeforeAll
  void start(@TempDir Path directory) throws IOException, SQLException {
    cluster = new FilesCluster(directory, "").start("one");
    engine = cluster.node("one").engine();
    store = cluster.store("one");
    store.createBucket("sales");
    for (int half = 0; half < 2; half++) {
      Path file = directory.resolve(half + ".parquet");
      writeParquet(file, half * ROWS / 2, (half + 1) * ROWS / 2);
      store.put("sales", "2026/" + file.getFileName(), Files.readAllBytes(file));
    }
  }

  /** Writes some of {@link #allSales} in several row groups, compressed with Snappy. */
  private static void writeParquet(Path file, int from, int to) throws SQLException {
    String sales =
        "select 'city-' || i % 3 as city, i as cents from range(" + from + ", " + to + ") t(i)";
    try (var db =
            new DuckDBDriver()
                .connect("jdbc:duckdb:;autoinstall_known_extensions=false", new Properties());
        var statement = db.createStatement()) {
      statement.execute("copy (" + sales + ") to '" + file + "' (row_group_size 2048)");
    }
  }

  private static List<Sale> allSales() {
    return LongStream.range(0, ROWS).mapToObj(i -> new Sale("city-" + i % 3, i)).toList();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  // tag::parquet
  /** The object of a split, as a file that Hardwood reads. */
  record StoredFile(ObjectStore store, Split split, long length) implements InputFile {
    @Override
    public ByteBuffer readRange(long offset, int count) {
      var bytes = ByteBuffer.allocate(count);
      store.read(split, offset, bytes);
      return bytes.flip();
    }

    @Override
    public String name() {
      return split.key();
    }

    @Override
    public void open() {}

    @Override
    public void close() {}
  }

  static Optional<Sale> nextSale(RowReader rows) {
    try {
      if (!rows.hasNext()) {
        return Optional.empty();
      }
      rows.next();
      return Optional.of(new Sale(rows.getString("city"), rows.getLong("cents")));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  static Stream<Sale> readParquet(Split split, TaskContext task) throws IOException {
    var store = task.service(ObjectStore.class);
    long length = store.stat(split.bucket(), split.key()).orElseThrow().size();
    var file = ParquetFileReader.open(new StoredFile(store, split, length));
    RowReader rows =
        file.buildRowReader()
            .projection(ColumnProjection.columns("city", "cents"))
            .filter(RowGroupPredicate.byteRange(split.offset(), split.offset() + split.length()))
            .build();
    return Stream.iterate(nextSale(rows), Optional::isPresent, _ -> nextSale(rows))
        .map(Optional::orElseThrow)
        .onClose(() -> {
          try (file) {
            rows.close();
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        });
  }

  static Dataset<Sale> parquet(ExecutionEngine engine, List<Split> splits) {
    return Dataset.read(engine, splits, (split, task) -> readParquet(split, task));
  }

  // end::parquet

  @Test
  void splitsOfParquetObjectsYieldEachRowOnce() {
    List<Split> splits =
        store.splits("sales", SplitOptions.ofPrefix("2026/")).stream()
            .flatMap(DataCookbookTest::halves)
            .toList();

    assertThat(parquet(engine, splits).toList()).isEqualTo(allSales());
    assertThat(parquet(engine, splits).collectPartitions((_, part, _) -> part.count()))
        .hasSize(4)
        .doesNotContain(0L);
  }

  /** Divides a small object as the store divides one of more than 16 MiB. */
  private static Stream<Split> halves(Split whole) {
    long middle = whole.length() / 2;
    return Stream.of(
        new Split(whole.bucket(), whole.key(), whole.version(), 0, middle, whole.holders()),
        new Split(
            whole.bucket(),
            whole.key(),
            whole.version(),
            middle,
            whole.length() - middle,
            whole.holders()));
  }

  // tag::duckdb
  static Stream<Sale> sumWithDuckDb(Split object, TaskContext task)
      throws IOException, SQLException {
    String url = "jdbc:duckdb:;threads=1;memory_limit=512MB;autoinstall_known_extensions=false";
    Path copy = Files.createTempFile("sales", ".parquet");
    String sql = "select city, sum(cents) from '" + copy + "' group by city order by city";
    try (InputStream content = task.service(ObjectStore.class).open(object);
        var db = new DuckDBDriver().connect(url, new Properties());
        var query = db.createStatement()) {
      Files.copy(content, copy, REPLACE_EXISTING);
      var sums = new ArrayList<Sale>();
      for (var rows = query.executeQuery(sql); rows.next(); ) {
        sums.add(new Sale(rows.getString(1), rows.getLong(2)));
      }
      return sums.stream();
    } finally {
      Files.delete(copy);
    }
  }

  // end::duckdb

  @Test
  void duckDbSumsEachObjectInATask() {
    // tag::duckdb-totals
    List<Split> objects = store.splits("sales", SplitOptions.ofPrefix("2026/").withWholeObjects());
    var totals =
        Dataset.read(engine, objects, (object, task) -> sumWithDuckDb(object, task))
            .reduceByKey(Sale::city, Sale::cents, Long::sum);
    // end::duckdb-totals

    Map<String, Long> expected =
        allSales().stream().collect(toMap(Sale::city, Sale::cents, Long::sum));
    assertThat(totals.toList()).containsExactlyInAnyOrderElementsOf(expected.entrySet());
  }

  // tag::s3
  record S3Server(String endpoint, String region, String accessKey, String secretKey) {
    S3Client connect() {
      var keys = AwsBasicCredentials.create(accessKey, secretKey);
      return S3Client.builder()
          .endpointOverride(URI.create(endpoint))
          .forcePathStyle(true)
          .region(Region.of(region))
          .credentialsProvider(StaticCredentialsProvider.create(keys))
          .build();
    }
  }

  static Dataset<String> lines(
      ExecutionEngine engine, S3Server server, String bucket, String prefix) {
    List<String> keys;
    try (S3Client s3 = server.connect()) {
      var listing = s3.listObjectsV2Paginator(request -> request.bucket(bucket).prefix(prefix));
      keys = listing.contents().stream().map(S3Object::key).toList();
    }
    PerWorker<S3Client> client = PerWorker.of(() -> server.connect());
    return Dataset.read(
        engine,
        keys,
        (key, task) -> {
          var body = client.get(task).getObject(request -> request.bucket(bucket).key(key));
          return new BufferedReader(new InputStreamReader(body, UTF_8))
              .lines()
              .onClose(body::abort);
        });
  }

  // end::s3

  /** The recipe uses only the S3 port, so the store of this test can be the other server. */
  @Test
  void objectsOfAnS3ServerAreReadAsLines() {
    store.createBucket("remote");
    store.put("remote", "2026/a", "Oslo,1\nRome,2\n".getBytes(UTF_8));
    store.put("remote", "2026/b", "Zürich,3".getBytes(UTF_8));
    store.put("remote", "2025/c", "Bern,4".getBytes(UTF_8));
    String endpoint = cluster.endpoint("one").toString();
    var server =
        new S3Server(endpoint, "eu-west-1", FilesCluster.ACCESS_KEY, FilesCluster.SECRET_KEY);

    assertThat(lines(engine, server, "remote", "2026/").toList())
        .containsExactly("Oslo,1", "Rome,2", "Zürich,3");
  }

  @Test
  @SuppressWarnings("StreamResourceLeak") // The dataset closes the stream of a reader.
  void filesOfASharedFolderAreReadAsLines(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("a.csv"), "city,cents\nOslo,1\nRome,2\n");
    Files.writeString(
        Files.createDirectory(folder.resolve("b")).resolve("b.csv"), "city,cents\nZürich,3");
    Files.writeString(folder.resolve("README"), "Sales by city\nin cents\n");
    // tag::folder
    List<String> files;
    try (Stream<Path> all = Files.walk(folder.toAbsolutePath())) {
      files = all.map(Path::toString).filter(name -> name.endsWith(".csv")).sorted().toList();
    }
    Dataset<Sale> sales =
        Dataset.read(engine, files, (file, _) -> Files.lines(Path.of(file)).skip(1))
            .map(Sale::parse);
    // end::folder

    assertThat(sales.toList())
        .containsExactly(new Sale("Oslo", 1), new Sale("Rome", 2), new Sale("Zürich", 3));
  }
}
