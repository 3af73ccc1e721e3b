package io.cusinart.benchmarks;

import io.cusinart.benchmarks.placement.PlacementFigures;
import io.cusinart.benchmarks.placement.PlacementFigures.Effort;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code cusinart bench placement}: measures the cost of a scheduling decision with JMH. */
@Command(
    name = "placement",
    mixinStandardHelpOptions = true,
    description =
        "Measures by JMH what one decision where a task goes costs, with 3, 10 and 100 nodes.")
final class PlacementCommand implements Callable<Integer> {

  @Mixin private JmhOptions jmh = new JmhOptions(2, 5);

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    var effort = new Effort(jmh.forks, jmh.iterations, jmh.iterations, jmh.iteration());
    jmh.report(spec.commandLine().getOut(), () -> lines(PlacementFigures.measure(effort)));
    return 0;
  }

  static List<String> lines(List<PlacementFigures> figures) {
    String head = "%-20s %6s %10s %10s %10s".formatted("", "nodes", "ns/op", "±", "bytes/op");
    return Stream.concat(Stream.of(head), figures.stream().map(PlacementCommand::line)).toList();
  }

  private static String line(PlacementFigures each) {
    String error =
        Double.isNaN(each.error()) ? "-" : String.format(Locale.ROOT, "%.0f", each.error());
    return String.format(
        Locale.ROOT,
        "%-20s %6d %10.0f %10s %10.0f",
        each.what(),
        each.nodes(),
        each.nanos(),
        error,
        each.bytes());
  }
}
