package io.cusinart.benchmarks;

import io.cusinart.benchmarks.features.FeaturesMeasurement;
import io.cusinart.benchmarks.features.FeaturesReport;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.benchmarks.measure.OtherBuild;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench features}: finds the features that cost much more than their baselines. */
@Command(
    name = "features",
    mixinStandardHelpOptions = true,
    description = "Times each feature at two sizes beside a baseline, and sorts them by the ratio.")
final class FeaturesBenchCommand implements Callable<Integer> {

  @Option(
      names = "--only",
      paramLabel = "REGEX",
      description = "Selects the features whose names contain a match, such as '^kvs|keys'.")
  private String only = "";

  @Option(
      names = "--build",
      paramLabel = "DIR",
      description = "Measures this unpacked archive of Cusinart instead of the checkout.")
  private @Nullable Path build;

  @Mixin private final ResultsOption resultsOption = new ResultsOption();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    PrintWriter err = spec.commandLine().getErr();
    var measurement = new FeaturesMeasurement(pattern(), err::println);
    Path home = ResultsFile.home();
    Launcher launcher =
        build == null ? new Launcher(home) : new Launcher(home, new OtherBuild(build).executable());
    launcher.createCaches(err::println);

    String title = "# bench features" + (only.isEmpty() ? "" : " --only '" + only + "'");
    var lines = new ArrayList<>(List.of(title, ""));
    Machine.lines().forEach(each -> lines.add("* " + each));
    lines.add(build == null ? "* commit: " + ResultsFile.currentCommit() : "* build: " + build);
    lines.addAll(List.of("* method: [features](../README.md#features)", ""));
    FeaturesReport report = measurement.run(launcher);
    lines.addAll(report.lines());
    lines.forEach(spec.commandLine().getOut()::println);
    resultsOption.save(spec, lines);
    return report.failed() ? 1 : 0;
  }

  private Pattern pattern() {
    try {
      return Pattern.compile(only);
    } catch (PatternSyntaxException wrong) {
      throw new IllegalArgumentException(
          "--only must be a regular expression but is [%s]: %s"
              .formatted(only, wrong.getDescription()),
          wrong);
    }
  }
}
