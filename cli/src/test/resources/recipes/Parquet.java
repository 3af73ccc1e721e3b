import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.*;
import dev.hardwood.InputFile;
import dev.hardwood.reader.*;
import dev.hardwood.schema.ColumnProjection;

record Sale(String city, long cents) {}

// snippet: DataCookbookTest#parquet

void main() {
  try (var cluster = Cusinart.connect()) {
    List<Split> splits = ObjectStores.open(cluster).splits("sales", SplitOptions.ofPrefix("2026/"));
    List<Sale> sales = parquet(cluster.engine(), splits).toList();
    IO.println(sales.stream().collect(Collectors.toMap(Sale::city, Sale::cents, Long::sum, TreeMap::new)));
  }
}
