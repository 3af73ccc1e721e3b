package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import java.util.BitSet;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ScratchObjectsTest {

  private record Model(Object bias) {}

  private static final class Program {
    private final transient byte[] notSent = new byte[8];
    private final long[] sums = new long[8];

    DistributedComputation<Integer, Integer> task() {
      return (_, _) -> notSent.length + sums.length;
    }
  }

  private static DistributedComputation<Integer, Object> capturing(Object value) {
    return (_, _) -> value;
  }

  @Test
  void zerosBuildersAndCalendarsAreScratch() {
    List<Object> all =
        List.of(
            new byte[1],
            new char[2],
            new short[2],
            new int[2],
            new long[2],
            new float[2],
            new boolean[2],
            new double[3][3],
            new StringBuilder().repeat("-", 3),
            new GregorianCalendar(2027, Calendar.MAY, 1));
    for (Object each : all) {
      assertThat(ScratchObjects.findIn(capturing(each)).orElseThrow())
          .contains(each.getClass().getTypeName());
    }
  }

  @Test
  void wrappedFunctionsAndTheirEnclosingInstancesAreSearched() {
    assertThat(ScratchObjects.findIn(capturing(new Program().task())))
        .contains("an array of zeros (long[])");
  }

  @Test
  void tablesAndZerosWithinOtherObjectsAreNoScratch() {
    Object[][] cyclic = new Object[1][];
    cyclic[0] = cyclic;
    List<Object> all =
        List.of(
            new int[] {0, 0, 1},
            new int[][] {{0}, {1}},
            new int[0],
            new int[3][0],
            new int[3][],
            cyclic,
            new BitSet(1_000),
            new Model(new double[8]),
            List.of(new Model(new int[8])),
            new StringBuilder().repeat("ACGT", 1_000));
    for (Object each : all) {
      assertThat(ScratchObjects.findIn(capturing(each))).isEmpty();
    }
  }
}
