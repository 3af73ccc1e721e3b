package io.cusinart.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

final class EfficiencyCurveTest {

  private static EfficiencyCurve withOverhead(double overheadMicros) {
    var curve = new EfficiencyCurve();
    for (int micros = 10; micros <= 10_000; micros *= 10) {
      curve.add(micros, micros / (micros + overheadMicros));
    }
    return curve;
  }

  @Test
  void aConstantOverheadIsTheMinimumEffectiveLength() {
    assertThat(withOverhead(250).minimumEffectiveMicros()).hasValueCloseTo(250.0, within(0.001));
  }

  @Test
  void nothingIsExtrapolated() {
    assertThat(withOverhead(1).minimumEffectiveMicros()).hasValue(10);
    assertThat(withOverhead(20_000).minimumEffectiveMicros()).isEmpty();
    assertThat(new EfficiencyCurve().minimumEffectiveMicros()).isEmpty();
  }

  @Test
  void anEfficientShortTaskDoesNotHideAnInefficientLongerOne() {
    EfficiencyCurve curve = withOverhead(250);
    curve.add(5, 0.6);

    assertThat(curve.minimumEffectiveMicros()).hasValueCloseTo(250.0, within(0.001));
  }
}
