package io.cusinart.benchmarks;

import io.cusinart.benchmarks.crawler.CrawlerMeasurement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench crawler}: measures tasks that use replicated state. */
@Command(
    name = "crawler",
    mixinStandardHelpOptions = true,
    description = "Measures the CPU time of a crawler whose tasks share a set, beside Hazelcast.")
final class CrawlerBenchCommand implements Callable<Integer> {

  @Option(
      names = "--pages",
      defaultValue = "20000",
      description = "Pages of each crawl, 1 to 200000. Default: ${DEFAULT-VALUE}.")
  private int pages;

  @Option(
      names = "--rounds",
      defaultValue = "10",
      description = "Crawls of each system, 1 to 100. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Mixin private final ResultsOption resultsOption = new ResultsOption();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    Arguments.checkRange("--pages", pages, 1, 200_000);
    Arguments.checkRange("--rounds", rounds, 1, 100);
    String title = "# bench crawler --pages %s --rounds %s".formatted(pages, rounds);
    var lines = new ArrayList<>(List.of(title, ""));
    Machine.lines().forEach(each -> lines.add("* " + each));
    lines.addAll(List.of("* commit: " + ResultsFile.currentCommit(), ""));
    lines.addAll(
        new CrawlerMeasurement()
            .run(ResultsFile.home(), pages, rounds, spec.commandLine().getErr()::println));
    lines.forEach(spec.commandLine().getOut()::println);
    resultsOption.save(spec, lines);
    return 0;
  }
}
