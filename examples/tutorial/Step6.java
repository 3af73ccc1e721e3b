// The program after step 6 of docs/guide/first-steps.md:
// ./cusinart submit examples/tutorial/Step6.java 10

import io.cusinart.api.*;
import io.cusinart.api.state.*;
import io.cusinart.core.Cusinart;

// tag::counter
record CountPrimes(long size) implements DistributedComputation<Integer, Long> {
  @Override
  public Long execute(Integer block, TaskContext task) {
    long count = LongStream.range(size * block, size * (block + 1)).filter(n -> isPrime(n)).count();
    IO.println("block " + block + " has " + count + " primes");
    task.state().orSet("blocks").blocking().add(block); // new
    return count;
  }

  @Override
  public ComputationCost estimateCost(Integer block) {
    return ComputationCost.cpu(Duration.ofMillis((long) (10 * Math.sqrt(block + 1))));
  }
}

void main(String[] args) {
  List<Integer> blocks = IntStream.range(0, Integer.parseInt(args[0])).boxed().toList();
  try (var cluster = Cusinart.connect()) {
    List<Long> counts = cluster.engine().mapAll(new CountPrimes(100_000), blocks);
    IO.println("primes: " + counts.stream().reduce(0L, Long::sum));
    StateManager state = cluster.services().service(StateManager.class); // new
    IO.println("blocks so far: " + state.orSet("blocks").blocking().size()); // new
  }
}
// end::counter

static boolean isPrime(long n) {
  return n > 1 && LongStream.rangeClosed(2, (long) Math.sqrt(n)).noneMatch(d -> n % d == 0);
}
