package io.cusinart.benchmarks;

import io.cusinart.benchmarks.serialization.SerializationFigures;
import io.cusinart.benchmarks.serialization.SerializationFigures.Effort;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code cusinart bench serialization}: measures encoding and decoding of values with JMH. */
@Command(
    name = "serialization",
    mixinStandardHelpOptions = true,
    description =
        "Measures by JMH what encoding and decoding a value costs, against Kryo without a guard.")
final class SerializationCommand implements Callable<Integer> {

  @Option(
      names = "--rounds",
      defaultValue = "5",
      description =
          "How often each value is measured both ways in turn, 1 to 100. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Mixin private JmhOptions jmh = new JmhOptions(1, 3);

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if (rounds < 1 || rounds > JmhOptions.MAX_COUNT) {
      throw new IllegalArgumentException(
          "--rounds must be 1 to %d and --forks 0 to %d but they are %d and %d"
              .formatted(JmhOptions.MAX_COUNT, JmhOptions.MAX_COUNT, rounds, jmh.forks));
    }
    var effort = new Effort(rounds, jmh.forks, jmh.iterations, jmh.iteration());
    jmh.report(spec.commandLine().getOut(), () -> lines(SerializationFigures.measure(effort)));
    return 0;
  }

  static List<String> lines(List<SerializationFigures> figures) {
    String head =
        "%-22s %12s %12s %8s %15s"
            .formatted("encode and decode, ns", "guarded", "unguarded", "ratio", "of the rounds");
    return Stream.concat(Stream.of(head), figures.stream().map(SerializationCommand::line))
        .toList();
  }

  private static String line(SerializationFigures each) {
    double[] ratios = each.ratios();
    return String.format(
        Locale.ROOT,
        "%-22s %12.0f %12.0f %8.2f %15s",
        each.value(),
        SerializationFigures.median(each.guarded()),
        SerializationFigures.median(each.unguarded()),
        each.ratio(),
        String.format(Locale.ROOT, "%.2f to %.2f", ratios[0], ratios[ratios.length - 1]));
  }
}
