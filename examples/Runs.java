// Counts its runs in replicated state: ./cusinart submit examples/Runs.java

// tag::program
import io.cusinart.api.state.*;
import io.cusinart.core.Cusinart;

void main() {
  try (var cluster = Cusinart.connect()) {
    StateManager state = cluster.services().service(StateManager.class);
    IO.println("run " + state.pnCounter("runs").blocking().increment(1));
  }
}
// end::program
