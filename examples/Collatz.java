// Finds long Collatz sequences on a cluster: ./cusinart submit examples/Collatz.java

// tag::program
import io.cusinart.api.TaskContext;
import io.cusinart.api.state.*;
import io.cusinart.core.Cusinart;

static int steps(long n) {
  int steps = 0;
  for (; n > 1; steps++) n = n % 2 == 0 ? n / 2 : 3 * n + 1;
  return steps;
}

static ORSet.Blocking<Long> found(StateManager state) { // a set that all nodes share
  return state.<Long>orSet("long-sequences").at(Consistency.majority(Duration.ofSeconds(20))).blocking();
}

static int search(int block, TaskContext task) { // runs on a worker, and again if that worker dies
  long[] hits = LongStream.range(block * 250_000L, (block + 1) * 250_000L).filter(n -> steps(n) >= 950).toArray();
  for (long hit : hits) found(task.state()).add(hit);
  return hits.length;
}

void main() {
  try (var cluster = Cusinart.connect()) {
    cluster.engine().mapAll((block, task) -> search(block, task), IntStream.range(0, 600).boxed().toList());
    IO.println("950 steps or more: " + new TreeSet<>(found(cluster.services().service(StateManager.class)).get()));
  }
}
// end::program
