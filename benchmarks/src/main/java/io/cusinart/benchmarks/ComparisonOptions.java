package io.cusinart.benchmarks;

import io.cusinart.benchmarks.measure.ComparisonMethod;
import io.cusinart.benchmarks.measure.OtherBuild;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands whose systems take turns. */
final class ComparisonOptions {

  @Option(
      names = "--against",
      paramLabel = "DIR",
      description = "Also measures the build of Cusinart in this unpacked archive.")
  private @Nullable Path against;

  @Option(
      names = "--sequential",
      description =
          "Runs one system after another, without a control. This needs less memory, but the ratios vary more.")
  private boolean sequential;

  ComparisonMethod method() {
    return new ComparisonMethod(!sequential, Optional.ofNullable(against).map(OtherBuild::new));
  }
}
