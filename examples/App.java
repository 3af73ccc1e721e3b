// Counts primes on a cluster: ./cusinart submit examples/App.java

// tag::program
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;

record CountPrimes(long size) implements DistributedComputation<Integer, Long> {
  @Override
  public Long execute(Integer block, TaskContext task) {
    long count = LongStream.range(size * block, size * (block + 1)).filter(n -> isPrime(n)).count();
    System.out.println("block " + block + " has " + count + " primes");
    return count;
  }

  @Override // Later blocks take longer. The scheduler corrects this estimate as it measures tasks.
  public ComputationCost estimateCost(Integer block) {
    return ComputationCost.cpu(Duration.ofMillis((long) (200 * Math.sqrt(block + 1))));
  }
}

static boolean isPrime(long n) {
  return n > 1 && LongStream.rangeClosed(2, (long) Math.sqrt(n)).noneMatch(d -> n % d == 0);
}

void main() {
  try (var cluster = Cusinart.connect()) {
    ExecutionEngine engine = cluster.engine();
    var primes = new CountPrimes(250_000);
    CompletionStage<Long> first = engine.execute(primes, 0); // one task
    List<Long> others = engine.mapAll(primes, List.of(1, 2, 3)); // one task for each input
    IO.println("primes below a million: " + others.stream().reduce(Stages.join(first), Long::sum));
  }
}
// end::program
