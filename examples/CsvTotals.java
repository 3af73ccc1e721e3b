import static java.util.stream.Collectors.toMap;

import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.files.Split;
import io.cusinart.files.SplitOptions;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adds up the column "amount" for each "city" in the CSV files of the bucket "sales", on the
 * cluster of {@code cusinart up --nodes 3 --service files}. Run it with {@code cusinart submit
 * examples/CsvTotals.java}.
 */
public class CsvTotals {

  // tag::sum
  static Map<String, BigDecimal> sum(Split split, TaskContext task) {
    try (var records = task.service(ObjectStore.class).records(split)) {
      return records.collect(
          toMap(row -> row.get("city"), row -> new BigDecimal(row.get("amount")), BigDecimal::add));
    }
  }
  // end::sum

  public static void main(String[] args) {
    try (var node = Cusinart.connect()) {
      // tag::select
      SplitOptions tables = SplitOptions.ofGlob("**/*.{csv,csv.gz}").withWholeObjects();
      List<Split> splits = ObjectStores.open(node).splits("sales", tables);
      // end::select

      var total = new TreeMap<String, BigDecimal>();
      for (Map<String, BigDecimal> sums : node.engine().mapAll(CsvTotals::sum, splits)) {
        sums.forEach((city, amount) -> total.merge(city, amount, BigDecimal::add));
      }
      System.out.println(total);
    }
  }
}
