package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Calls.forcedWrites;
import static io.cusinart.benchmarks.features.Calls.repeated;
import static io.cusinart.benchmarks.features.Inputs.list;
import static io.cusinart.benchmarks.features.Inputs.newName;
import static io.cusinart.benchmarks.features.Inputs.order;
import static io.cusinart.benchmarks.features.Inputs.table;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.benchmarks.features.Inputs.Order;
import io.cusinart.benchmarks.features.Workload.Run;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.FileDatasets;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.files.SplitOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The file store from Java. The size is the number of rows, objects or calls. Stateless. */
final class FileFeatures {

  static final String SMALL_FILE = "a few words\n".repeat(80);

  private static final String BUCKET = "bench";
  private static final int ROWS = 1_000_000;
  private static final int THREADS = 32;
  private static final int RANGE_BYTES = 100;
  private static final List<String> COLUMNS = List.of("id", "customer", "price", "day");
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A format of tables with one row in each line. */
  private enum Format {
    CSV,
    JSON_LINES;

    String line(Order order) {
      return this == CSV ? String.join(",", fields(order)) : toJson(order);
    }

    double price(String line) {
      return this == CSV ? Double.parseDouble(line.split(",", -1)[2]) : priceInJson(line);
    }
  }

  private static final Baseline FORCED =
      new Baseline("forced writes to three files", (_, n) -> forcedWrites(n, SMALL_FILE.length()));
  private static final Baseline STATS =
      new Baseline("as many calls of `stat`", FileFeatures::stats);
  private static final Baseline LOCAL_FILES =
      new Baseline("local files", FileFeatures::readLocalFolder);
  private static final Baseline LOCAL_LIST =
      new Baseline("local files", FileFeatures::listLocalFolder);

  static final List<Feature> ALL =
      List.of(
          new Feature("files: read CSV", ROWS, FileFeatures::readCsv, localRead(Format.CSV)),
          new Feature("files: write CSV", ROWS, FileFeatures::writeCsv, localWrite(Format.CSV)),
          new Feature(
              "files: read JSON Lines", ROWS, FileFeatures::readJson, localRead(Format.JSON_LINES)),
          new Feature(
              "files: write JSON Lines",
              ROWS,
              FileFeatures::writeJson,
              localWrite(Format.JSON_LINES)),
          new Feature(
              "files: put small objects", 1_000, (c, n) -> putMany(c, newName() + "/", n), FORCED),
          new Feature("files: list", 10_000, FileFeatures::listFolder, LOCAL_LIST),
          new Feature(
              "files: lines of small objects", 10_000, FileFeatures::readFolder, LOCAL_FILES),
          new Feature("files: read ranges", 1_000, FileFeatures::readRanges, STATS),
          new Feature("files: append ranges", 100, FileFeatures::appendRanges, FORCED));

  private FileFeatures() {}

  private static List<String> fields(Order order) {
    return Stream.of(order.id(), order.customer(), order.price(), order.day())
        .map(String::valueOf)
        .toList();
  }

  private static String toJson(Order order) {
    return JSON.createObjectNode()
        .put("id", order.id())
        .put("customer", order.customer())
        .put("price", order.price())
        .put("day", order.day().toString())
        .toString();
  }

  private static double priceInJson(String line) {
    try {
      return JSON.readTree(line).path("price").asDouble();
    } catch (JsonProcessingException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  private static ObjectStore store(Client client) {
    ObjectStore store = ObjectStores.open(client.node());
    if (!store.buckets().contains(BUCKET)) {
      store.createBucket(BUCKET);
    }
    return store;
  }

  /** Stores a table unless it exists, and returns its key. */
  private static String storedTable(ObjectStore store, Format format, int rows) {
    String key = format + "-" + rows;
    if (store.stat(BUCKET, key).isEmpty()) {
      String header = format == Format.CSV ? String.join(",", COLUMNS) + "\n" : "";
      String text = table(rows).map(format::line).collect(Collectors.joining("\n", header, "\n"));
      store.put(BUCKET, key, text.getBytes(StandardCharsets.UTF_8));
    }
    return key;
  }

  private static Run writeLocalTable(Path file, Format format, int rows) {
    return () ->
        Files.write(file, (Iterable<String>) () -> table(rows).map(format::line).iterator());
  }

  private static Baseline localWrite(Format format) {
    return new Baseline("a local file", (_, n) -> writeLocalTable(Path.of("written"), format, n));
  }

  private static Baseline localRead(Format format) {
    return new Baseline(
        "a local file",
        (_, rows) -> {
          Path file = Path.of(format + "-" + rows);
          if (Files.notExists(file)) {
            writeLocalTable(file, format, rows).run();
          }
          return () -> {
            try (Stream<String> lines = Files.lines(file)) {
              var _ = lines.mapToDouble(format::price).sum();
            }
          };
        });
  }

  static Run readCsv(Client client, int rows) {
    ObjectStore store = store(client);
    SplitOptions table = SplitOptions.ofGlob(storedTable(store, Format.CSV, rows));
    return () ->
        FileDatasets.records(client.engine(), store.splits(BUCKET, table))
            .map(row -> Double.parseDouble(row.get("price")))
            .reduce(Double::sum);
  }

  private static Run readJson(Client client, int rows) {
    ObjectStore store = store(client);
    SplitOptions table = SplitOptions.ofGlob(storedTable(store, Format.JSON_LINES, rows));
    return () ->
        FileDatasets.lines(client.engine(), store.splits(BUCKET, table))
            .map(FileFeatures::priceInJson)
            .reduce(Double::sum);
  }

  static Run writeCsv(Client client, int rows) {
    var _ = store(client);
    Dataset<List<String>> table = DatasetFeatures.dataset(client, rows).map(FileFeatures::fields);
    return () -> FileDatasets.writeRecords(table, COLUMNS, BUCKET, "csv/");
  }

  private static Run writeJson(Client client, int rows) {
    var _ = store(client);
    Dataset<String> lines = DatasetFeatures.dataset(client, rows).map(FileFeatures::toJson);
    return () -> FileDatasets.write(lines, BUCKET, "json/");
  }

  private static Run putMany(Client client, String prefix, int count) {
    ObjectStore store = store(client);
    byte[] content = SMALL_FILE.getBytes(StandardCharsets.UTF_8);
    return () -> {
      try (var threads = Executors.newFixedThreadPool(THREADS)) {
        for (Future<?> put :
            list(count, i -> threads.submit(() -> store.put(BUCKET, prefix + i, content)))) {
          put.get();
        }
      }
    };
  }

  /** Stores small objects unless they exist, and returns their prefix. */
  private static String storedFolder(Client client, int count) throws Exception {
    String prefix = "folder-" + count + "/";
    if (store(client).stat(BUCKET, prefix + (count - 1)).isEmpty()) {
      putMany(client, prefix, count).run();
    }
    return prefix;
  }

  /** Writes small files, in folders of a hundred, unless they exist. */
  static Path localTree(int count) throws IOException {
    Path tree = Path.of("tree-" + count);
    if (Files.notExists(tree)) {
      for (int i = 0; i < count; i++) {
        Path folder = Files.createDirectories(tree.resolve("folder-" + i / 100));
        Files.writeString(folder.resolve("file-" + i), SMALL_FILE);
      }
    }
    return tree;
  }

  private static List<Path> filesIn(Path tree) throws IOException {
    try (Stream<Path> files = Files.find(tree, 2, (_, attributes) -> attributes.isRegularFile())) {
      return files.toList();
    }
  }

  private static Run listFolder(Client client, int count) throws Exception {
    ObjectStore store = store(client);
    String prefix = storedFolder(client, count);
    return () -> store.list(BUCKET, prefix);
  }

  private static Run listLocalFolder(Client client, int count) throws IOException {
    Path tree = localTree(count);
    return () -> filesIn(tree);
  }

  private static Run readFolder(Client client, int count) throws Exception {
    ObjectStore store = store(client);
    SplitOptions folder = SplitOptions.ofPrefix(storedFolder(client, count));
    return () -> FileDatasets.lines(client.engine(), store.splits(BUCKET, folder)).count();
  }

  private static Run readLocalFolder(Client client, int count) throws IOException {
    Path tree = localTree(count);
    return () -> {
      for (Path file : filesIn(tree)) {
        Files.readAllLines(file);
      }
    };
  }

  private static Run readRanges(Client client, int count) {
    ObjectStore store = store(client);
    String key = storedTable(store, Format.CSV, ROWS);
    var random = new SplittableRandom(1);
    return repeated(
        count,
        () ->
            store.read(BUCKET, key, random.nextLong(30L * ROWS), ByteBuffer.allocate(RANGE_BYTES)));
  }

  private static Run stats(Client client, int count) {
    ObjectStore store = store(client);
    String key = storedTable(store, Format.CSV, ROWS);
    return repeated(count, () -> store.stat(BUCKET, key));
  }

  private static Run appendRanges(Client client, int count) {
    ObjectStore store = store(client);
    String key = newName();
    store.put(BUCKET, key, new byte[RANGE_BYTES]);
    return () -> {
      for (long i = 1; i <= count; i++) {
        store.write(BUCKET, key, i * RANGE_BYTES, ByteBuffer.allocate(RANGE_BYTES));
      }
    };
  }
}
