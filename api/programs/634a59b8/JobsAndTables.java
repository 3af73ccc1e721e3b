import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.*;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.*;

/** Uses the most common calls of the engine, and the behavior of datasets that is new here. */
public class JobsAndTables {
  static final String BUCKET = "jobs-and-tables";
  static final DistributedComputation<Integer, Integer> SQUARE = (n, _) -> n * n;
  static final DistributedComputation<Integer, Integer> DIVIDE = (n, _) -> 12 / n;

  static final class Player {
    final double[] scores;

    Player(double[] scores) {
      this.scores = scores;
    }
  }

  public static void main(String[] args) {
    try (var node = Cusinart.connect()) {
      ExecutionEngine engine = node.engine();
      ObjectStore store = ObjectStores.open(node);
      whenStarted(Executors.callable(() -> store.createBucket(BUCKET)));
      jobs(engine);
      streams(engine);
      tasks(engine);
      objects(engine);
      partitions(engine, store);
      tables(engine, store);
    }
  }

  static void jobs(ExecutionEngine engine) {
    show("mapAll", () -> engine.mapAll(SQUARE, numbers(6)));
    show("mapAll without inputs", () -> engine.mapAll(SQUARE, List.of()));
    show(
        "mapAll keeps the order",
        () -> engine.mapAll((n, _) -> n, numbers(5000)).equals(numbers(5000)));
    show("mapAll with null results", () -> engine.mapAll((_, _) -> null, numbers(2)));
    show("mapAll with a failure", () -> engine.mapAll(DIVIDE, numbers(4)));
    show(
        "mapAll of blocking tasks",
        () -> engine.mapAll(DistributedComputation.blocking(SQUARE), numbers(6)));
    show(
        "mapAll in tasks",
        () -> engine.mapAll((n, task) -> task.engine().mapAll(SQUARE, numbers(n)), numbers(4)));
    JobOptions keyed = JobOptions.named("squares").withKeys((Integer n) -> "square-" + n);
    show("mapAll with keys", () -> whenStarted(() -> engine.mapAll(SQUARE, numbers(3), keyed)));
    show("mapAll with the same keys", () -> engine.mapAll((n, _) -> -n, numbers(4), keyed));
    show(
        "mapAll with a shared value",
        () -> {
          try (var names = engine.share(List.of("a", "b", "c"))) {
            return engine.mapAll((n, _) -> names.get().get(n), numbers(3));
          }
        });
    var calls = new AtomicInteger();
    show(
        "a captured atomic",
        () -> engine.mapAll((_, _) -> calls.incrementAndGet(), numbers(1)) + " " + calls);
    var random = new Random(7);
    show(
        "a captured Random",
        () -> engine.mapAll((_, _) -> random.nextInt(100), numbers(1)) + " " + random.nextInt(100));
  }

  static void streams(ExecutionEngine engine) {
    show(
        "stream",
        () -> {
          try (var all = engine.stream(SQUARE, numbers(4))) {
            return all.map(each -> each.input() + "=" + each.outcome().orThrow()).sorted().toList();
          }
        });
    show(
        "stream with a failure",
        () -> {
          try (var all = engine.stream(DIVIDE, numbers(3))) {
            return all.map(each -> each.input() + " " + nameOf(each.outcome())).sorted().toList();
          }
        });
    show(
        "stream of endless inputs",
        () -> {
          Iterable<Integer> endless = () -> Stream.iterate(0, n -> n + 1).iterator();
          try (var all = engine.stream(SQUARE, endless)) {
            return all.limit(10).toList().size();
          }
        });
    show(
        "broadcast",
        () ->
            engine.broadcast((_, task) -> task.node(), 0).entrySet().stream()
                .map(each -> Stages.join(each.getValue()).equals(each.getKey()))
                .toList());
    show(
        "broadcast with a failure",
        () -> engine.broadcast(DIVIDE, 0).values().stream().map(JobsAndTables::failureOf).toList());
  }

  static void tasks(ExecutionEngine engine) {
    show("the failure in a callback of execute", () -> failureOf(engine.execute(DIVIDE, 0)));
    show("the failure in a callback of result", () -> failureOf(engine.submit(DIVIDE, 0).result()));
    Options retried = Options.DEFAULT.withRetryOfFailures();
    show(
        "a retried failure",
        () -> engine.submit((n, task) -> n / (task.attempt() - 1), 8, retried).join());
    var list = new ArrayList<>(List.of(1));
    show(
        "a task modifies its input",
        () -> engine.submit((own, _) -> own.add(2), list).join() + " " + list);
    var time = ZonedDateTime.parse("2026-10-25T02:30+01:00[Europe/Berlin]");
    show("the second occurrence of an hour", () -> engine.submit((given, _) -> given, time).join());
    show(
        "a graph of tasks",
        () -> {
          try (var nine = engine.submitShared(SQUARE, 3);
              var sum = engine.submitShared((n, _) -> n + nine.get(), 1)) {
            return sum.get();
          }
        });
  }

  static void objects(ExecutionEngine engine) {
    for (int length : List.of(16, 8192)) {
      Dataset<Player> players = players(engine, length);
      show(
          "points after groupBy, arrays of " + length,
          () -> players.groupBy(_ -> 0).map(group -> score(group.getValue())).toList());
      show("points after toList, arrays of " + length, () -> score(players.toList()));
    }
    show(
        "points in mapGroups",
        () ->
            players(engine, 128)
                .mapGroups(_ -> 0, (_, _) -> 0, (_, all) -> Stream.of(score(all.toList())))
                .toList());
    show("rows exported before an IOException", () -> export(engine, Delivery.DEFAULT));
    show("rows exported at most once", () -> export(engine, Delivery.atMostOnce()));
  }

  static Dataset<Player> players(ExecutionEngine engine, int length) {
    var blank = new double[length];
    return Dataset.read(
        engine, List.of(100), (n, _) -> numbers(n).stream().map(_ -> new Player(blank)));
  }

  static double score(List<Player> players) {
    players.forEach(each -> each.scores[0]++);
    return players.stream().mapToDouble(each -> each.scores[0]).sum();
  }

  static String export(ExecutionEngine engine, Delivery delivery) throws IOException {
    String file = Files.createTempFile("exported", ".txt").toString();
    try {
      Dataset.of(engine, numbers(60), 1)
          .withJobOptions(JobOptions.DEFAULT.withTasks(Options.DEFAULT.withDelivery(delivery)))
          .collectPartitions((_, rows, _) -> {
            Files.write(
                Path.of(file), rows.map(String::valueOf).toList(), StandardOpenOption.APPEND);
            throw new IOException("row 60 is not JSON");
          });
      return "no failure";
    } catch (RuntimeFailure.ComputationFailed failed) {
      return Files.readAllLines(Path.of(file)).size() + " " + failed.remoteType();
    } finally {
      Files.delete(Path.of(file));
    }
  }

  static void partitions(ExecutionEngine engine, ObjectStore store) {
    Dataset<Integer> six = Dataset.of(engine, numbers(99), 6);
    show(
        "partitions of a reduced union",
        () -> partitionsOf(six.union(six).reduceByKey(n -> n, n -> n, Integer::sum)));
    show(
        "files of the groups of one partition",
        () ->
            FileDatasets.write(
                Dataset.of(engine, numbers(99), 1).groupBy(n -> n).map(String::valueOf),
                BUCKET,
                "one/"));
    put(store, "large", "text\n" + ("x".repeat(999) + "\n").repeat(20_000));
    Dataset<CsvRecord> rows = FileDatasets.records(engine, store.splits(BUCKET, "large"));
    show(
        "rows in the partitions of a table of 20 MB",
        () -> rows.collectPartitions((_, part, _) -> part.count()));
    show(
        "its partitions after repartition",
        () -> partitionsOf(rows.map(CsvRecord::line).repartition(3)));
  }

  static int partitionsOf(Dataset<?> dataset) {
    return dataset.aggregate(_ -> 1, Integer::sum);
  }

  static void tables(ExecutionEngine engine, ObjectStore store) {
    record Table(String name, String text, CsvFormat advised) {}
    String songs =
        "id;title;kind\n1;\"Night Train;song\n2;Blue;song\n3;Single 12\";record\n4;Red;song\n";
    String offices =
        "Offices,May,,\ncity,kind,zone,state\nOslo,shop,north,open\nBern,depot,south,open\n";
    String hosts = "# blocked hosts\nhost\na.example\nb.example\n";
    for (Table table :
        List.of(
            new Table("stray quotes and semicolons", songs, CsvFormat.DEFAULT.withoutQuotes()),
            new Table(
                "stray quotes and commas",
                songs.replace(';', ','),
                CsvFormat.DEFAULT.withoutQuotes()),
            new Table("a title", offices, CsvFormat.DEFAULT.withSkippedLines(1)),
            new Table("a comment", hosts, CsvFormat.DEFAULT.withComments('#')))) {
      put(store, table.name(), table.text());
      List<Split> splits = store.splits(BUCKET, table.name());
      show("records with " + table.name(), () -> FileDatasets.records(engine, splits).count());
      show(
          "records with " + table.name() + ", as advised",
          () -> FileDatasets.records(engine, splits, table.advised()).count());
    }
  }

  static void put(ObjectStore store, String key, String text) {
    store.put(BUCKET, key, text.getBytes(StandardCharsets.UTF_8));
  }

  static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  static String failureOf(CompletionStage<?> call) {
    return Stages.join(call.handle((_, failure) -> failure == null ? "none" : nameOf(failure)));
  }

  static String nameOf(Object value) {
    return value.getClass().getSimpleName();
  }

  /** Repeats the first call of a store, which may still be starting. */
  static <T> T whenStarted(Callable<T> call) {
    for (int attempt = 1; ; attempt++) {
      try {
        return call.call();
      } catch (Exception starting) {
        if (attempt == 10) {
          throw new IllegalStateException(starting);
        }
      }
    }
  }

  static void show(String name, Callable<Object> action) {
    System.out.println(lineOf(name, action));
  }

  static String lineOf(String name, Callable<Object> action) {
    try {
      return "= " + name + ": " + action.call();
    } catch (Exception failed) {
      failed.printStackTrace();
      return "= " + name + ": throws " + nameOf(failed);
    }
  }
}
