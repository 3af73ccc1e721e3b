import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.dataflow.Dataset;

record Sale(String city, long cents) {
  static Sale parse(String line) {
    return new Sale(line.split(",")[0], Long.parseLong(line.split(",")[1]));
  }
}

void main(String[] args) throws IOException {
  try (var cluster = Cusinart.connect()) {
    ExecutionEngine engine = cluster.engine();
    Path folder = Path.of(args[0]);
    // snippet: DataCookbookTest#folder
    IO.println(sales.toList().stream().collect(Collectors.toMap(Sale::city, Sale::cents, Long::sum, TreeMap::new)));
  }
}
