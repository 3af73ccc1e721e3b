package app;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A program that counts primes on the cluster whose HOST:PORT is its argument, or else alone. */
public final class App {

  /** The number of primes in the n-th block of a thousand numbers. */
  public record CountPrimes() implements DistributedComputation<Integer, Long> {
    @Override
    public Long execute(Integer block, TaskContext task) {
      return LongStream.range(1_000L * block, 1_000L * (block + 1)).filter(App::isPrime).count();
    }
  }

  static boolean isPrime(long n) {
    return n > 1 && LongStream.rangeClosed(2, (long) Math.sqrt(n)).noneMatch(d -> n % d == 0);
  }

  public static void main(String[] args) {
    try (var node =
        args.length == 0 ? Cusinart.start(NodeSettings.defaults()) : Cusinart.connect(args[0])) {
      List<Integer> blocks = IntStream.range(0, 1_000).boxed().toList();
      List<Long> counts = node.engine().mapAll(new CountPrimes(), blocks);
      System.out.println("primes below a million: " + counts.stream().reduce(0L, Long::sum));
    }
  }
}
