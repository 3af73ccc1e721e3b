// Finds long Collatz sequences on a cluster: ./cusinart submit examples/Collatz.java

// tag::program
import io.cusinart.api.TaskContext;
import io.cusinart.api.state.*;
import io.cusinart.core.Cusinart;

void main() {
  try (var cluster = Cusinart.connect()) {
    List<Integer> blocks = IntStream.range(0, 600).boxed().toList();
    cluster.engine().mapAll((block, task) -> search(block, task), blocks);
    var state = cluster.services().service(StateManager.class);
    IO.println("950 steps or more: " + new TreeSet<>(found(state).get()));
  }
}

// A task. It runs again elsewhere if its worker dies, which is safe because add is idempotent.
static int search(int block, TaskContext task) {
  for (long start = block * 250_000L; start < (block + 1) * 250_000L; start++) {
    int steps = 0;
    for (long n = start; n > 1; steps++) n = n % 2 == 0 ? n / 2 : 3 * n + 1;
    if (steps >= 950) found(task.state()).add(start);
  }
  return block;
}

// A replicated set, whose reads and writes wait for a majority of the workers.
static ORSet.Blocking<Long> found(StateManager state) {
  return state.<Long>orSet("found").at(Consistency.majority(Duration.ofSeconds(20))).blocking();
}
// end::program
