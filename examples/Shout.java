// Runs one task: ./cusinart submit examples/Shout.java

// tag::program
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

void main() {
  try (var cluster = Cusinart.connect()) {
    ExecutionEngine engine = cluster.engine();
    DistributedComputation<String, String> shout = (text, task) -> text + "!";
    IO.println(engine.submit(shout, "hello").join());
  }
}
// end::program
