package io.cusinart.cli.up;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the garbage collector of a node, by the same rule as the launcher (decision 0034). A node
 * with a small heap or fewer than two processors gets the serial collector. For any other the JVM
 * chooses, which is G1 unless the machine has little memory.
 */
final class CollectorPolicy {

  private static final int MIN_PROCESSORS = 2;
  private static final double MIN_HEAP_BYTES = 1 << 30;
  private static final double UNCOMPRESSED_HEAP_BYTES = 32L << 30;
  private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use\\w+GC");
  private static final Pattern OPTIONS_FILE =
      Pattern.compile("(?:@|-XX:VMOptionsFile=|-XX:Flags=)(.*)");
  private static final Pattern COLLECTOR_IN_FILE =
      Pattern.compile("\\+Use\\w+GC|VMOptionsFile=|Flags=");
  private static final Pattern HEAP =
      Pattern.compile("(?:-Xmx|-XX:MaxHeapSize=)([0-9]+)([kKmMgGtT]?)");

  private CollectorPolicy() {}

  /**
   * Returns the JVM argument that selects the collector, or none. The JVM accepts only one choice,
   * so there is none if the user has made it.
   *
   * @param jvmArgs the node's other JVM arguments
   * @param processors the processors that the node counts on
   */
  static List<String> arguments(
      List<String> jvmArgs, Map<String, String> environment, int processors) {
    List<String> options = JvmOptions.inEffect(jvmArgs, environment);
    if (options.stream().anyMatch(CollectorPolicy::mayChooseCollector)) {
      return List.of();
    }
    return processors < MIN_PROCESSORS || heapBytes(options) < MIN_HEAP_BYTES
        ? List.of("-XX:+UseSerialGC")
        : List.of();
  }

  /** Tests if an option chooses a collector, or names a file of options that may do so. */
  private static boolean mayChooseCollector(String option) {
    Matcher named = OPTIONS_FILE.matcher(option);
    if (!named.matches()) {
      return COLLECTOR.matcher(option).matches();
    }
    try {
      // Reading would empty a pipe.
      Path file = Path.of(named.group(1));
      return !Files.isRegularFile(file)
          || COLLECTOR_IN_FILE.matcher(Files.readString(file, ISO_8859_1)).find();
    } catch (IOException | InvalidPathException _) {
      // The JVM reports a file that it cannot read.
      return true;
    }
  }

  /**
   * Tests if these options rule out compressed pointers, without which the JVM refuses the AOT
   * cache and then shares no classes at all.
   */
  static boolean needsFullPointers(List<String> options) {
    double heap = heapBytes(options);
    return (Double.isFinite(heap) && heap >= UNCOMPRESSED_HEAP_BYTES)
        || options.contains("-XX:+UseZGC")
        || options.contains("-XX:-UseCompressedOops");
  }

  /** Returns the heap limit that the options set; infinite if they set none. */
  private static double heapBytes(List<String> options) {
    for (String option : options.reversed()) {
      Matcher heap = HEAP.matcher(option);
      if (heap.matches()) {
        String unit = heap.group(2).toLowerCase(Locale.ROOT);
        int power = unit.isEmpty() ? 0 : "kmgt".indexOf(unit) + 1;
        return Double.parseDouble(heap.group(1)) * Math.pow(1_024, power);
      }
    }
    return Double.POSITIVE_INFINITY;
  }
}
