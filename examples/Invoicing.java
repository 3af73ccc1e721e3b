// Sends a record to a task, and gets another back: ./cusinart submit examples/Invoicing.java

// tag::program
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

record Order(LocalDate day, List<Long> cents) {}
record Invoice(LocalDate due, long cents) {}

void main() {
  try (var cluster = Cusinart.connect()) {
    DistributedComputation<Order, Invoice> bill =
        (order, task) -> new Invoice(order.day().plusDays(14), order.cents().stream().reduce(0L, Long::sum));
    var order = new Order(LocalDate.of(2026, 5, 4), List.of(250L, 40L));
    IO.println(cluster.engine().submit(bill, order).join());
  }
}
// end::program
