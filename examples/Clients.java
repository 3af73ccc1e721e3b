// Uses the key-value store in main and in a task: ./cusinart submit examples/Clients.java

// tag::program
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.kvs.KvsClient;

void main() {
  try (var node = Cusinart.connect()) {
    node.services().service(KvsClient.class).asMap().put("drink", "green tea");
    DistributedComputation<String, String> read = (key, task) -> task.service(KvsClient.class).asMap().get(key);
    IO.println(node.engine().submit(read, "drink").join());
  }
}
// end::program
