import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.*;

/** Reads many small files by their partitions, and tables that are valid but unusual. */
void main() {
  try (var node = Cusinart.connect()) {
    var engine = node.engine();
    var store = ObjectStores.open(node);
    createBucket(store, "tables");
    IntStream.range(0, 100)
        .parallel()
        .forEach(day ->
            store.put(
                "tables", "days/%03d.txt".formatted(day), ("visitor\nv" + day + "\n").getBytes()));
    for (int files : List.of(63, 64, 100)) {
      List<Split> splits = List.copyOf(store.splits("tables", "days/").subList(0, files));
      var lines = FileDatasets.lines(engine, splits);
      long rows = lines.mapPartitions((_, part, _) -> part.skip(1)).count();
      long right =
          FileDatasets.records(engine, splits)
              .mapPartitions((index, part, _) ->
                  part.map(row -> Map.entry(splits.get(index).key(), row.get(0))))
              .filter(e ->
                  e.getKey()
                      .equals(
                          "days/%03d.txt".formatted(Integer.valueOf(e.getValue().substring(1)))))
              .count();
      IO.println(
          "= %s files of one row: %s rows after skip(1); %s rows have their own file's name"
              .formatted(files, rows, right));
    }
    var tables = new LinkedHashMap<String, String>();
    tables.put("count-column", "# of orders,city\n3,Oslo\n4,Bern\n");
    tables.put("numpy-header", "# x,y\n1.0,2.0\n3.0,4.0\n");
    tables.put("unnamed-index", ",,,total\n2026,1,Oslo,5\n2026,2,Bern,6\n");
    tables.put("notes-beside", "city,total,,\nOslo,5,,\nBern,6,checked,yes\n");
    tables.put("one-column", "agent\nMozilla/5.0 (X11; Linux)\nMozilla/5.0 (Macintosh; Intel)\n");
    tables.put("stack-trace", "id\ttrace\n1\t\"Error\n\tat A.run\n\tat B.main\"\n");
    tables.put("statements", "id;query\n1;\"select 1\nfrom t;\"\n");
    tables.put("inches", "item;size\n\"screen\";24\nstand;12\"\n");
    tables.forEach((name, text) -> {
      store.put("tables", name, text.getBytes());
      show(
          name,
          () -> FileDatasets.records(engine, store.splits("tables", name)).count() + " records");
    });
    var rows = List.of(List.of("1", "track\n59.9,10.7\n59.8,10.6"));
    FileDatasets.writeRecords(
        Dataset.of(engine, rows, 1), List.of("id", "points"), "tables", "own/");
    show(
        "own-output",
        () ->
            FileDatasets.records(engine, store.splits("tables", "own/"))
                .map(CsvRecord::fields)
                .toList()
                .equals(rows));
  }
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
