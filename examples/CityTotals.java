// Adds up the CSV tables below store:tables/in: ./cusinart submit examples/CityTotals.java

// tag::program
import io.cusinart.core.Cusinart;
import io.cusinart.files.*;

void main() {
  try (var cluster = Cusinart.connect()) {
    List<Split> splits = ObjectStores.open(cluster).splits("tables", SplitOptions.ofPrefix("in/"));
    var totals =
        FileDatasets.records(cluster.engine(), splits)
            .reduceByKey(row -> row.get("city"), row -> Long.valueOf(row.get("cents")), Long::sum);
    totals.toList().stream().sorted(Map.Entry.comparingByKey()).forEach(IO::println);
  }
}
// end::program
