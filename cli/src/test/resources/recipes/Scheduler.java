import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

record SendInvoice() implements DistributedComputation<Long, Boolean> {
  @Override
  public Boolean execute(Long customer, TaskContext task) {
    return log(customer);
  }
}

// snippet: ReplicasCookbookTest#scheduler

void main() throws IOException {
  try (var cluster = Cusinart.connect()) {
    var day = LocalDate.of(2030, 1, 31);
    List<Long> customers = LongStream.range(0, 30).boxed().toList();
    sendInvoices(cluster.engine(), day, customers);
    List<String> sent = logged();
    IO.println(Set.copyOf(sent).size() + " customers");
    sendInvoices(cluster.engine(), day, customers);
    IO.println("the second call sent " + (logged().size() - sent.size()));
  }
}
