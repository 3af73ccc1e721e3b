package io.cusinart.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The table of {@code bench features}. */
final class FeaturesReportTest {

  private static Feature feature(String name) {
    Workload nothing = (_, _) -> () -> {};
    return new Feature(name, 10_000, nothing, new Baseline("a loop", nothing));
  }

  @Test
  void failedFeaturesComeFirstAndThenTheHighestRatioAtTheLargerSize() {
    var report =
        new FeaturesReport(
            List.of(feature("job: near"), feature("job: far"), feature("job: broken")),
            List.of(
                new Timing("job: near", 1_000, 90, 1),
                new Timing("job: near", 10_000, 15, 10),
                new Timing("job: far", 1_000, 8, 2),
                new Timing("job: far", 10_000, 1_200, 100),
                new Timing("job: broken", 1_000, 2, 1)),
            List.of("! job: broken, 10000 items: timeout"));

    assertThat(report.failed()).isTrue();
    assertThat(report.lines())
        .endsWith(
            "| job: broken | a loop | 10,000 | – | – | – | 2 |",
            "| job: far | a loop | 10,000 | 1,200 | 100 | 12 | 4 |",
            "| job: near | a loop | 10,000 | 15 | 10 | 1.5 | 90 |",
            "",
            "! job: broken, 10000 items: timeout");
  }

  @Test
  void eachFeatureHasItsOwnNameWhichSurvivesTheDriversOutput() {
    assertThat(Feature.all()).extracting(Feature::name).doesNotHaveDuplicates();
    assertThat(Feature.all())
        .allSatisfy(feature -> {
          var timing = new Timing(feature.name(), feature.size(), 0.25, 1e-4);
          assertThat(Timing.parse(timing.line())).contains(timing);
          assertThat(feature.sizes()).allMatch(size -> size > 0);
        });
    assertThat(Timing.parse("[node-1] order 7")).isEmpty();
  }
}
