// Prints why a task ran on its worker: ./cusinart submit examples/Explain.java

// tag::program
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

void main() {
  try (var cluster = Cusinart.connect()) {
    TaskHandle<Integer> handle = cluster.engine().submit((text, task) -> text.length(), "hello");
    handle.join();
    IO.println(handle.explain());
  }
}
// end::program
