// Finds long Collatz sequences on a cluster: ./cusinart submit examples/Collatz.java

import io.cusinart.api.TaskContext;
import io.cusinart.api.state.*;
import io.cusinart.core.Cusinart;

static final int MIN_STEPS = 950;

void main() {
  try (var cluster = Cusinart.connect()) {
    String name = "found/" + UUID.randomUUID(); // state outlives a program, so each run has its own
    List<Integer> blocks = IntStream.range(0, 600).boxed().toList();
    cluster.engine().mapAll((block, task) -> search(block, name, task), blocks);
    var found = found(cluster.services().service(StateManager.class), name);
    IO.println(MIN_STEPS + " steps or more: " + new TreeSet<>(found.get()));
    found.delete();
  }
}

// A task. It runs again elsewhere if its worker dies, which is safe because add is idempotent.
static int search(int block, String name, TaskContext task) {
  for (long start = block * 250_000L; start < (block + 1) * 250_000L; start++) {
    int steps = 0;
    for (long n = start; n > 1; steps++) n = n % 2 == 0 ? n / 2 : Math.multiplyExact(n, 3) + 1;
    if (steps >= MIN_STEPS) found(task.state(), name).add(start);
  }
  return block;
}

static ORSet.Blocking<Long> found(StateManager state, String name) {
  return state.<Long>orSet(name).blocking();
}
