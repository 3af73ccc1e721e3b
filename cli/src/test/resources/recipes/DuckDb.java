import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.*;
import java.sql.SQLException;
import org.duckdb.DuckDBDriver;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

record Sale(String city, long cents) {}

// snippet: DataCookbookTest#duckdb

void main() {
  try (var cluster = Cusinart.connect()) {
    ExecutionEngine engine = cluster.engine();
    ObjectStore store = ObjectStores.open(cluster);
    // snippet: DataCookbookTest#duckdb-totals
    var sorted = new TreeMap<String, Long>();
    totals.toList().forEach(total -> sorted.put(total.getKey(), total.getValue()));
    IO.println(sorted);
  }
}
