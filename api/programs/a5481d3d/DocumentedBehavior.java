import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.services.*;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.*;
import io.cusinart.state.ReplicatedState;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.*;
import org.slf4j.LoggerFactory;

/** Uses datasets, tasks and clients as the Javadoc of a5481d3d describes them. */
public class DocumentedBehavior {
  interface Contact {}

  record Email(String text) implements Contact {}

  record Phone(String text) implements Contact {}

  record Ping(String text) {}

  static final class Tariff {
    final long[] prices = new Random(1).longs(2_000).toArray();
  }

  static final class Trip {
    final Tariff tariff;

    Trip(Tariff tariff) {
      this.tariff = tariff;
    }
  }

  public static void main(String[] args) {
    try (var node = Cusinart.connect()) {
      ObjectStore store = ObjectStores.open(node);
      createBucket(store, "old");
      partitions(node.engine(), store);
      tables(store);
      tasks(node.engine());
      clients(node);
      sharedObjects(node.engine());
    }
  }

  static void partitions(ExecutionEngine engine, ObjectStore store) {
    try (var threads = Executors.newFixedThreadPool(8)) {
      IntStream.range(0, 100)
          .forEach(i ->
              threads.execute(() ->
                  store.put(
                      "old", "days/%03d".formatted(i), ("2026\n" + i + "\n").getBytes(UTF_8))));
    }
    List<Split> days = store.splits("old", SplitOptions.ofPrefix("days/").withWholeObjects());
    List<String> keys = days.stream().map(Split::key).toList();
    show(
        "sum without each file's first line",
        () ->
            FileDatasets.lines(engine, days)
                .mapPartitions((_, lines, _) -> lines.skip(1))
                .map(Long::valueOf)
                .reduce(Long::sum)
                .orElseThrow());
    show(
        "file that has the line 99",
        () ->
            FileDatasets.lines(engine, days)
                .mapPartitions(
                    (index, lines, _) -> lines.filter("99"::equals).map(_ -> keys.get(index)))
                .toList());
    show(
        "partitions of 63 and of 64 files",
        () ->
            Stream.of(63, 64)
                .map(n ->
                    FileDatasets.records(engine, days.subList(0, n))
                        .collectPartitions((index, _, _) -> index)
                        .size())
                .toList());
    show(
        "highest row number in a table of 20 MB",
        () -> {
          store.put(
              "old",
              "big.csv",
              ("a,b\n" + ("1," + "x".repeat(997) + "\n").repeat(20_000)).getBytes(UTF_8));
          return FileDatasets.records(engine, store.splits("old", "big.csv"))
              .mapPartitions((_, rows, _) -> {
                int[] n = {0};
                return rows.map(_ -> ++n[0]);
              })
              .reduce(Math::max)
              .orElseThrow();
        });
    Dataset<Integer> sums =
        Dataset.of(engine, IntStream.range(0, 40).boxed().toList(), 1)
            .reduceByKey(n -> n % 20, n -> n, Integer::sum)
            .map(each -> each.getValue());
    show(
        "three lowest sums of one partition",
        () -> sums.mapPartitions((_, all, _) -> all.sorted().limit(3)).toList());
    show(
        "lines in part-00000 of one partition",
        () -> {
          FileDatasets.write(sums.map(n -> "" + n), "old", "report/");
          try (var part = store.open("old", "report/part-00000")) {
            return new String(part.readAllBytes(), UTF_8).lines().count();
          }
        });
    show(
        "report of a day without input",
        () ->
            FileDatasets.write(
                FileDatasets.lines(engine, store.splits("old", "errors/")), "old", "report/"));
    show(
        "join on an interface",
        () ->
            Dataset.<Contact>of(engine, List.of(new Email("a")), 1)
                .join(
                    Dataset.<Contact>of(engine, List.of(new Phone("1")), 1),
                    c -> c,
                    c -> c,
                    (a, _) -> a)
                .count());
  }

  static void sharedObjects(ExecutionEngine engine) {
    show(
        "2,000 elements that share 16 KB take less than 1 MiB",
        () -> {
          try (var parts =
              engine.submitShared(
                  (Integer n, TaskContext _) -> {
                    var one = new Tariff();
                    return new Parts<>(Stream.generate(() -> new Trip(one)).limit(n), 1, _ -> 0);
                  },
                  2_000)) {
            return parts.task().join() < 1 << 20;
          }
        });
    show(
        "one group of 32,000 such elements",
        () ->
            Dataset.read(
                    engine,
                    List.of(32_000),
                    (Integer n, TaskContext _) -> {
                      var one = new Tariff();
                      return Stream.generate(() -> new Trip(one)).limit(n);
                    })
                .groupBy(_ -> 0)
                .map(group -> group.getValue().size())
                .toList());
  }

  static void tables(ObjectStore store) {
    var tables = new LinkedHashMap<String, String>();
    tables.put("header # of items", "# of items,price\n3,10\n");
    tables.put("header # x,y", "# x,y\n1,2\n");
    tables.put("unnamed index columns", ",,,total\n2026,5,north,7\n");
    tables.put("one column of lists", "tags\nred|blue\ngreen|black\n");
    tables.put("semicolons, a quoted field of two lines", "id;code\n1;\"a = 1\nb = 2;\"\n");
    tables.put("commas, a quoted field of two lines", "id,matrix,name\n1,\"1,0\n0,1\",unit\n");
    tables.put("semicolons, an inch sign", "name;size\n\"Tube\";12\"\n");
    tables.put("a space after a quote", "a,b\n\"x\" ,2\n");
    tables.put("plain", "a,b\r\n\"x,\"\"y\"\"\",\r\n \"z\",\"\"\r\n");
    tables.forEach((name, text) ->
        show(
            "CSV, " + name,
            () -> {
              store.put("old", "t.csv", text.getBytes(UTF_8));
              try (var rows =
                  store.records(store.splits("old", "t.csv").getFirst(), CsvOptions.DEFAULT)) {
                return rows.map(CsvRecord::fields).toList();
              }
            }));
  }

  static void tasks(ExecutionEngine engine) {
    show(
        "a task's own log level and appender",
        () ->
            engine
                .submit(
                    (Integer _, TaskContext _) -> {
                      var logger =
                          (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("shop.audit");
                      var lines =
                          new ch.qos.logback.core.read.ListAppender<
                              ch.qos.logback.classic.spi.ILoggingEvent>();
                      lines.start();
                      logger.addAppender(lines);
                      logger.setLevel(ch.qos.logback.classic.Level.DEBUG);
                      logger.warn("sold");
                      logger.detachAppender(lines);
                      return "debug " + logger.isDebugEnabled() + ", lines " + lines.list.size();
                    },
                    0)
                .join());
    show(
        "a nested task with its parent's key does not wait for its timeout",
        () -> {
          Options first = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("first"));
          engine.submit((Integer n, TaskContext _) -> n, 0, first).join();
          var parent =
              engine.submit(
                  (Integer n, TaskContext task) ->
                      task.engine().submit((Integer m, TaskContext _) -> m + 1, n, keyed()).join(),
                  1,
                  keyed());
          parent.outcome().toCompletableFuture().get(1, TimeUnit.MINUTES);
          return parent.join();
        });
    show(
        "a dataset's function that throws",
        () -> Dataset.of(engine, List.of("x"), 1).map(Integer::valueOf).toList());
  }

  static Options keyed() {
    return Options.DEFAULT
        .withDelivery(Delivery.effectivelyOnce("same"))
        .withTimeout(Duration.ofHours(1));
  }

  static void clients(Cusinart node) {
    show(
        "a client is asked at its address",
        () -> {
          try (var asked = OperatorClient.of(node.self().address(), NodeSettings.defaults())) {
            return asked.tasks() != null;
          }
        });
    show(
        "a client's address has a port",
        () ->
            node.self().address().matches(".*:[1-9][0-9]*")
                + " "
                + node.self().address().replaceAll("[0-9]{4,}", "N"));
    show(
        "state on a client",
        () -> {
          try (var state = ReplicatedState.start(node)) {
            var hits = state.gCounter("hits").blocking();
            hits.increment(2);
            return hits.get();
          }
        });
    show(
        "one client calls another",
        () -> {
          var protocol =
              PeerProtocol.of("ping", RecordCodec.of(Ping.class), RecordCodec.of(Ping.class));
          try (var other = Cusinart.connect()) {
            other
                .services()
                .peers()
                .register(protocol, PeerHandler.blocking((_, ping) -> new Ping(ping.text() + "!")));
            var own =
                node.services().peers().register(protocol, PeerHandler.blocking((_, ping) -> ping));
            for (int i = 0;
                i < 600
                    && node.services()
                        .membership()
                        .now()
                        .member(other.self().incarnation())
                        .isEmpty();
                i++) Thread.sleep(100);
            return own.call(PeerId.of(other.self()), new Ping("hi"), Duration.ofSeconds(20))
                .toCompletableFuture()
                .get();
          }
        });
  }

  static void createBucket(ObjectStore store, String name) {
    for (int attempt = 1; ; attempt++) {
      try {
        store.createBucket(name);
        return;
      } catch (RuntimeFailure starting) {
        if (attempt == 10) {
          throw starting;
        }
      }
    }
  }

  static void show(String name, Callable<Object> action) {
    Object result;
    try {
      result = action.call();
    } catch (Exception failed) {
      failed.printStackTrace();
      result = "throws " + failed.getClass().getSimpleName();
    }
    System.out.println("= " + name + ": " + String.valueOf(result).replace("\n", "\\n"));
  }
}
