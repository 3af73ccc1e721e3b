// Runs a job of five inputs: ./cusinart submit examples/Squares.java

// tag::program
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

void main() {
  try (var cluster = Cusinart.connect()) {
    ExecutionEngine engine = cluster.engine();
    List<Integer> squares = engine.mapAll((n, task) -> n * n, List.of(1, 2, 3, 4, 5));
    IO.println(squares);
  }
}
// end::program
