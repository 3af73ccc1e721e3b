// Adds up sales by customer in a dataset: ./cusinart submit examples/Totals.java

// tag::program
import io.cusinart.core.Cusinart;
import io.cusinart.dataflow.Dataset;

record Sale(String customer, long cents) {}

void main() {
  try (var cluster = Cusinart.connect()) {
    var sales = List.of(new Sale("ada", 250), new Sale("bob", 100), new Sale("ada", 40));
    var totals = Dataset.of(cluster.engine(), sales, 2).reduceByKey(Sale::customer, Sale::cents, Long::sum);
    totals.toList().stream().sorted(Map.Entry.comparingByKey()).forEach(IO::println);
  }
}
// end::program
