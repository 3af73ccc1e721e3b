package io.cusinart.benchmarks;

import io.cusinart.benchmarks.actors.ActorsMeasurement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench actors}: measures the messages of peer actors and spawned actors. */
@Command(
    name = "actors",
    mixinStandardHelpOptions = true,
    description =
        "Measures round trips and one-way messages of both kinds of actors, beside Pekko's.")
final class ActorsBenchCommand implements Callable<Integer> {

  @Option(
      names = "--turns",
      defaultValue = "60",
      description =
          "Turns of each system and workload, 2 to 200; the first half warms up. Default: ${DEFAULT-VALUE}.")
  private int turns;

  @Mixin private final ResultsOption resultsOption = new ResultsOption();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException, IOException {
    Arguments.checkRange("--turns", turns, 2, 200);
    var lines = new ArrayList<>(List.of("# bench actors --turns " + turns, ""));
    Machine.lines().forEach(each -> lines.add("* " + each));
    lines.addAll(List.of("* commit: " + ResultsFile.currentCommit(), ""));
    lines.addAll(ActorsMeasurement.run(turns));
    lines.forEach(spec.commandLine().getOut()::println);
    resultsOption.save(spec, lines);
    return 0;
  }
}
