package io.cusinart.benchmarks.code;

import static java.util.stream.Collectors.joining;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/**
 * The total times of kernels in several systems, of which the first is the baseline. Not
 * thread-safe.
 */
final class KernelTimes {
  private final Map<String, Map<Kernel, Long>> nanos = new LinkedHashMap<>();
  private final Map<Kernel, String> results = new EnumMap<>(Kernel.class);

  /** Adds the output of a {@link KernelDriver}, and checks that its results equal the others. */
  void add(String system, List<String> lines) {
    Map<Kernel, Long> sums = nanos.computeIfAbsent(system, _ -> new EnumMap<>(Kernel.class));
    for (String line : lines) {
      if (line.startsWith("kernel ")) {
        String[] words = line.split(" ", 4);
        Kernel kernel = Kernel.valueOf(words[1]);
        String expected = results.computeIfAbsent(kernel, _ -> words[3]);
        if (!expected.equals(words[3])) {
          throw new MeasurementFailure(
              "%s computed %s instead of %s for %s".formatted(system, words[3], expected, kernel));
        }
        sums.merge(kernel, Long.parseLong(words[2]), Long::sum);
      }
    }
  }

  /** Returns a Markdown table of the times, divided by those of the baseline. */
  List<String> table() {
    var lines = new ArrayList<String>();
    lines.add("| job | " + String.join(" | ", nanos.keySet()) + " |");
    lines.add("|---|" + "---:|".repeat(nanos.size()));
    for (Kernel kernel : results.keySet()) {
      lines.add(row(kernel.name().toLowerCase(Locale.ROOT), times -> ratio(times, kernel)));
    }
    lines.add(row("geometric mean", this::meanRatio));
    return lines;
  }

  private String row(String name, ToDoubleFunction<Map<Kernel, Long>> figure) {
    return nanos.values().stream()
        .map(times -> String.format(Locale.ROOT, "%.2f", figure.applyAsDouble(times)))
        .collect(joining(" | ", "| " + name + " | ", " |"));
  }

  private double meanRatio(Map<Kernel, Long> times) {
    return Math.exp(
        results.keySet().stream()
            .mapToDouble(each -> Math.log(ratio(times, each)))
            .average()
            .orElseThrow());
  }

  private double ratio(Map<Kernel, Long> times, Kernel kernel) {
    double baseline = Objects.requireNonNull(nanos.values().iterator().next().get(kernel));
    return Objects.requireNonNull(times.get(kernel)) / baseline;
  }
}
