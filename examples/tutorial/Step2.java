// The program after step 2 of docs/guide/first-steps.md:
// ./cusinart submit examples/tutorial/Step2.java

// tag::program
import io.cusinart.api.*;
import io.cusinart.api.state.*;
import io.cusinart.core.Cusinart;

record CountPrimes(long size) implements DistributedComputation<Integer, Long> {
  @Override
  public Long execute(Integer block, TaskContext task) {
    long count = LongStream.range(size * block, size * (block + 1)).filter(n -> isPrime(n)).count();
    IO.println("block " + block + " has " + count + " primes");
    return count;
  }
}

void main(String[] args) {
  try (var cluster = Cusinart.connect()) {
    long count = cluster.engine().submit(new CountPrimes(100_000), 0).join();
    IO.println("primes: " + count);
  }
}

static boolean isPrime(long n) {
  return n > 1 && LongStream.rangeClosed(2, (long) Math.sqrt(n)).noneMatch(d -> n % d == 0);
}
// end::program
