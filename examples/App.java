import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;

// Counts primes on a cluster: ./cusinart submit examples/App.java

static boolean isPrime(long n) {
  return n > 1 && LongStream.rangeClosed(2, (long) Math.sqrt(n)).noneMatch(d -> n % d == 0);
}

record CountPrimes(long size) implements DistributedComputation<Integer, Long> {
  @Override
  public Long execute(Integer block, TaskContext task) {
    long count = LongStream.range(size * block, size * (block + 1)).filter(n -> isPrime(n)).count();
    System.out.println("block " + block + " has " + count + " primes");
    return count;
  }
}

void main() {
  try (var cluster = Cusinart.connect()) {
    List<Long> counts = cluster.engine().mapAll(new CountPrimes(250_000), List.of(0, 1, 2, 3));
    IO.println("primes below a million: " + counts.stream().reduce(0L, Long::sum));
  }
}
