package io.cusinart.benchmarks.harness;

import io.cusinart.benchmarks.harness.DataflowData.Digest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The figures of one run of a workload, which a driver prints as one line. Immutable.
 *
 * @param cpuSeconds of the driver and all workers
 * @param clientBytes sent and received by the driver; negative if unknown
 * @param moved the number of cached partitions that were copied after the first round
 */
public record DataflowFigures(
    DataflowWorkload workload,
    double seconds,
    double cpuSeconds,
    long clientBytes,
    int moved,
    Digest answer) {

  private static final String START = "figures";

  /** Parses a line of a driver's output; empty if it has no figures. */
  public static Optional<DataflowFigures> parse(String line) {
    List<String> words = List.of(line.split(" ", -1));
    return !words.getFirst().equals(START)
        ? Optional.empty()
        : Optional.of(
            new DataflowFigures(
                DataflowWorkload.valueOf(words.get(1)),
                Double.parseDouble(words.get(2)),
                Double.parseDouble(words.get(3)),
                Long.parseLong(words.get(4)),
                Integer.parseInt(words.get(5)),
                new Digest(Long.parseLong(words.get(6)), Long.parseLong(words.get(7)))));
  }

  String toLine() {
    return Stream.of(
            START,
            workload,
            seconds,
            cpuSeconds,
            clientBytes,
            moved,
            answer.rows(),
            answer.checksum())
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }
}
