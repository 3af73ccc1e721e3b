package io.cusinart.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

final class CountingTransformerTest {

  /** Runs 9 bytecodes for each number, and 9 more. */
  static final class Sum implements IntUnaryOperator {
    @Override
    public int applyAsInt(int limit) {
      int sum = 0;
      for (int i = 0; i < limit; i++) {
        sum += i;
      }
      return sum;
    }
  }

  @Test
  void anInstrumentedLoopKeepsItsResultAndCountsEachBytecode() throws Exception {
    var transformer = new CountingTransformer();
    byte[] bytes;
    try (var in =
        Objects.requireNonNull(
            Sum.class.getResourceAsStream("CountingTransformerTest$Sum.class"))) {
      bytes = transformer.instrument("Sum", in.readAllBytes());
    }
    Class<?> counting = MethodHandles.lookup().defineHiddenClass(bytes, true).lookupClass();
    var sum = (IntUnaryOperator) counting.getDeclaredConstructor().newInstance();

    assertThat(sum.applyAsInt(100)).isEqualTo(4_950);
    assertThat(BytecodeCounters.snapshot(2)[transformer.methods().indexOf("Sum.applyAsInt")])
        .isEqualTo(909);
  }
}
