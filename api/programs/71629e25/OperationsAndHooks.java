import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.*;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.dataflow.Dataset;
import io.cusinart.dataflow.Dataset.Ordering;
import io.cusinart.files.*;
import io.cusinart.sharding.entity.*;
import io.cusinart.state.*;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.*;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.stream.*;

/** Uses the API that is new in 71629e25, and tasks, replicated state and entities. */
public class OperationsAndHooks {
  static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "none");

  record Sale(String town, int kilos) {}

  record Receipt(ZonedDateTime time, BigDecimal price, Optional<UUID> card, List<Sale> sales) {}

  record Account(long cents) implements Entity<Account, Long, Long> {
    @Override
    public Next<Account, Long> on(Long more) {
      return save(new Account(cents + more), cents + more);
    }
  }

  record TenantPropagator() implements ContextPropagator {
    @Override
    public Map<String, String> capture() {
      return Map.of("tenant", TENANT.get());
    }

    @Override
    public AutoCloseable restore(Map<String, String> context, TaskContext task) {
      TENANT.set(context.get("tenant"));
      return TENANT::remove;
    }
  }

  public static void main(String[] args) {
    try (var node = Cusinart.connect()) {
      ObjectStore store = ObjectStores.open(node);
      createBucket(store, "formats");
      operations(node.engine());
      formats(node.engine(), store);
      files(node.engine(), store);
      tasks(node.engine());
      state(node);
    }
    hooks();
  }

  static void operations(ExecutionEngine engine) {
    var sales =
        Dataset.of(
            engine,
            List.of(new Sale("Alby", 4), new Sale("Bo", 5), new Sale("Alby", 1), new Sale("Cy", 5)),
            3);
    var towns = Dataset.of(engine, List.of("Alby", "Dal"), 2);
    Ordering<Sale> byKilos = Ordering.by(Sale::kilos);
    show("semiJoin", () -> sorted(sales.semiJoin(towns, Sale::town)));
    show("antiJoin", () -> sorted(sales.antiJoin(towns, Sale::town)));
    show(
        "leftJoin",
        () ->
            sorted(
                towns.leftJoin(
                    sales,
                    town -> town,
                    Sale::town,
                    (town, sale) -> town + sale.map(Sale::kilos).orElse(0))));
    show("union", () -> towns.union(sales.map(Sale::town)).toList());
    show(
        "partitions of a union",
        () -> towns.union(towns).collectPartitions((index, _, _) -> index));
    show("distinct", () -> sorted(towns.union(sales.map(Sale::town)).distinct()));
    show("top", () -> sales.top(3, byKilos.reversed().thenBy(Sale::town)));
    show(
        "mapGroups",
        () ->
            sorted(
                sales.mapGroups(
                    Sale::town,
                    byKilos,
                    (town, group) -> Stream.of(town + group.map(Sale::kilos).toList()))));
    show("repartition", () -> sales.repartition(5).collectPartitions((index, _, _) -> index));
    show(
        "cacheDecoded",
        () -> {
          var cached = sales.map(Sale::kilos).cacheDecoded();
          return cached.toList() + " " + cached.reduce(Integer::sum);
        });
    show(
        "a reader that reuses one array",
        () ->
            Dataset.read(
                    engine,
                    List.of(4),
                    (Integer count, TaskContext _) -> {
                      int[] row = new int[1_000];
                      return IntStream.range(0, count)
                          .mapToObj(i -> {
                            row[0] = i;
                            return row;
                          });
                    })
                .groupBy(_ -> 0)
                .map(group -> group.getValue().stream().map(row -> row[0]).sorted().toList())
                .toList());
    show(
        "a join of Integer with Long keys",
        () ->
            sales
                .join(
                    sales,
                    sale -> (Object) sale.kilos(),
                    sale -> (long) sale.kilos(),
                    (sale, _) -> sale)
                .count());
  }

  static void formats(ExecutionEngine engine, ObjectStore store) {
    record Table(String name, String text, CsvFormat format) {}
    CsvFormat csv = CsvFormat.DEFAULT;
    for (Table table :
        List.of(
            new Table("comments", "# note\na,b\n1,2\n", csv.withComments('#')),
            new Table("skipped lines", "Sales\na,b\n1,2\n", csv.withSkippedLines(1)),
            new Table("no header", "1:2\n3:4\n", csv.withoutHeader().withSeparator(':')),
            new Table("no quotes", "a\tb\n\"1\t2\n3\"\t4\n", csv.withoutQuotes()),
            new Table("quotes", "a,b\n1,\"x\n2,3\n4,5\"\n", csv.withQuotes()),
            new Table("no title check", "# x,y\n1,2\n", csv.withoutTitleCheck()),
            new Table(
                "invalid records", "a,b\n1,2\n3,4,5\n6,7\n", csv.withInvalidRecordsSkipped(1)))) {
      show(
          "CsvFormat, " + table.name(),
          () -> {
            store.put("formats", "t.csv", table.text().getBytes(StandardCharsets.UTF_8));
            return FileDatasets.records(engine, store.splits("formats", "t.csv"), table.format())
                .map(row -> row.line() + " " + row.fields())
                .toList();
          });
    }
  }

  static void files(ExecutionEngine engine, ObjectStore store) {
    show(
        "a write replaces the earlier parts",
        () -> {
          FileDatasets.write(Dataset.of(engine, List.of("a", "b", "c"), 3), "formats", "out/");
          FileDatasets.write(Dataset.of(engine, List.of("second"), 1), "formats", "out/");
          return store.list("formats", "out/").stream().map(ObjectInfo::key).toList();
        });
    var none = FileDatasets.lines(engine, store.splits("formats", "mistyped/"));
    show("missingInput", () -> none.missingInput().isPresent());
    show("a write without input", () -> FileDatasets.write(none, "formats", "out/"));
    show(
        "a range of a split",
        () -> {
          byte[] range = new byte[3];
          store.read(store.splits("formats", "out/").getFirst(), 2, ByteBuffer.wrap(range));
          return new String(range, StandardCharsets.UTF_8);
        });
  }

  static Receipt receipt() {
    return new Receipt(
        ZonedDateTime.parse("2026-10-25T02:30+02:00[Europe/Berlin]"),
        new BigDecimal("2.50"),
        Optional.of(new UUID(1, 2)),
        List.of(new Sale("Bo", 5)));
  }

  static void tasks(ExecutionEngine engine) {
    show(
        "a task's input and result",
        () -> engine.submit((Receipt given, TaskContext _) -> given, receipt()).join());
    show(
        "a nested task",
        () ->
            engine
                .submit(
                    (Integer n, TaskContext task) ->
                        task.engine().submit((Integer m, TaskContext _) -> m + 1, 2 * n).join(),
                    20)
                .join());
    show("a task that throws", () -> engine.submit((Integer n, TaskContext _) -> 1 / n, 0).join());
    Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("order-1"));
    show(
        "two tasks with one key",
        () ->
            Stream.of(1, 2)
                .map(input -> engine.submit((Integer n, TaskContext _) -> n, input, once).join())
                .toList());
  }

  static void state(Cusinart node) {
    try (var state = ReplicatedState.start(node)) {
      show(
          "a counter",
          () -> {
            Stages.join(state.pnCounter("seats").increment(5));
            return Stages.join(state.pnCounter("seats").decrement());
          });
      show(
          "a map",
          () -> {
            Stages.join(state.<String, Integer>orMap("stock").put("apples", 12));
            return state.orMap("stock").blocking().get();
          });
      show(
          "a register",
          () -> {
            Stages.join(state.<BigDecimal>lwwRegister("price").set(receipt().price()));
            return state.lwwRegister("price").blocking().get();
          });
    }
    show(
        "an entity with a repeated command",
        () -> {
          ExecutionEngine engine = node.engine();
          return Stream.of("a", "a", "b").map(key -> deposit(engine, key)).toList();
        });
  }

  static long deposit(ExecutionEngine engine, String key) {
    for (int attempt = 1; ; attempt++) {
      try {
        return engine
            .submit(
                (Long cents, TaskContext task) ->
                    Stages.join(
                        task.service(Entities.class)
                            .stored("account", new Account(0))
                            .ask("ada", cents, key)),
                500L)
            .join();
      } catch (RuntimeFailure starting) {
        if (attempt == 10) {
          throw starting;
        }
      }
    }
  }

  static void hooks() {
    NodeHooks hooks =
        NodeHooks.NONE
            .withPropagator(new TenantPropagator())
            .withServiceLookup(type -> Optional.of(new Sale("Dal", 7)).filter(type::isInstance));
    show(
        "the context and a service of hooks",
        () -> {
          try (var own =
              Cusinart.start(
                  NodeSettings.defaults().withName("own").withPort(0).withSeeds(List.of()),
                  Extensions.NONE,
                  hooks)) {
            TENANT.set("north");
            return own.engine()
                .submit(
                    (Integer _, TaskContext task) -> TENANT.get() + " " + task.service(Sale.class),
                    0)
                .join();
          }
        });
  }

  static List<String> sorted(Dataset<?> dataset) {
    return dataset.toList().stream().map(String::valueOf).sorted().toList();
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
