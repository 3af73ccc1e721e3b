package io.cusinart.core.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class MemoryPolicyTest {

  private static final long MIB = 1 << 20;

  @Test
  void budgetIsTheLargestShareOfAServiceUnlessTheHeapIsSmall() {
    assertThat(new MemoryPolicy(200 * MIB, true, 0).limitBytes()).isEqualTo(110 * MIB);
    assertThat(new MemoryPolicy(200 * MIB, false, 0).limitBytes()).isEqualTo(60 * MIB);
    assertThat(new MemoryPolicy(96 * MIB, true, 0).limitBytes()).isEqualTo(42 * MIB);
    assertThat(new MemoryPolicy(48 * MIB, true, 0).limitBytes()).isEqualTo(12 * MIB);
  }

  @Test
  void configuredLimitsEnlargeTheBudgetAsFarAsTheHeapAllows() {
    assertThat(new MemoryPolicy(200 * MIB, true, 150 * MIB).limitBytes()).isEqualTo(150 * MIB);
    assertThat(new MemoryPolicy(200 * MIB, true, 900 * MIB).limitBytes()).isEqualTo(168 * MIB);
  }

  @Test
  void serviceGetsWhatOthersLeaveAndAlwaysALittle() {
    var policy = new MemoryPolicy(256 * MIB, true, 0);

    assertThat(policy.limitBeside(100 * MIB)).isEqualTo(policy.limitBytes() - 100 * MIB);
    assertThat(policy.limitBeside(policy.limitBytes())).isEqualTo(2 * MIB);
  }

  @Test
  void shardLimitIsTheLargestAtWhichAllShardsFit() {
    var random = new Random(45);
    for (int i = 0; i < 2_000; i++) {
      List<Long> sizes = random.longs(1 + random.nextInt(6), 0, 100).boxed().toList();
      long limit = random.nextLong(500);
      long level = MemoryPolicy.shardLimit(sizes, limit);

      assertThat(grownTo(level + 1, sizes)).as("%s in %s", sizes, limit).isGreaterThan(limit);
      assertThat(level == 0 || grownTo(level, sizes) <= limit)
          .as("%s in %s", sizes, limit)
          .isTrue();
    }
  }

  private static long grownTo(long level, List<Long> sizes) {
    return sizes.stream().mapToLong(each -> Math.max(each, level)).sum();
  }
}
