// Reads the set that its tasks have filled: ./cusinart submit examples/Visited.java

// tag::program
import io.cusinart.api.*;
import io.cusinart.api.state.*;
import io.cusinart.core.Cusinart;

void main() {
  try (var cluster = Cusinart.connect()) {
    DistributedComputation<String, Integer> visit =
        (page, task) -> {
          task.state().<String>orSet("visited").blocking().add(page);
          return page.length();
        };
    cluster.engine().mapAll(visit, List.of("home", "about", "home"));

    StateManager state = cluster.services().service(StateManager.class);
    IO.println(new TreeSet<>(state.<String>orSet("visited").blocking().get()));
  }
}
// end::program
