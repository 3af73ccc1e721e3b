package io.cusinart.cli.up;

import io.cusinart.childjvms.MemoryLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options {@code --heap} and {@code --jvm-option}, for the JVMs of the nodes of {@code up}. */
final class JvmOptions {
  private static final long MIN_HEAP_MIB = 64;

  private static final Pattern SIZE =
      Pattern.compile("([0-9]+(?:\\.[0-9]+)?) ?(?:([kmgt])(?:i?b)?)?", Pattern.CASE_INSENSITIVE);

  private static final Pattern MAX_HEAP = Pattern.compile("(-Xmx|-XX:MaxHeapSize=).*");

  /** Options that size the heap, or that name a file of options which may do so. */
  private static final Pattern SIZES_HEAP =
      Pattern.compile(
          "(-Xm[xsn]|-XX:(Max|Min|Initial)(HeapSize|RAM)|-XX:VMOptionsFile=|-XX:Flags=|@).*");

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      description =
          "The maximum heap of each node, such as 512m or 4g. Default: a quarter of the memory, or"
              + " less if the nodes would not fit.")
  private @Nullable String heap;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "An option for the JVM of each node, such as -Xss4m; may be repeated.")
  private List<String> options = new ArrayList<>();

  /** Returns the memory of the machine, or the limit of the container. */
  static long machineMemoryBytes() {
    return MemoryLimit.read().bytes();
  }

  /** Returns the options of a JVM in the order in which it reads them; the last one wins. */
  static List<String> inEffect(List<String> jvmArgs, Map<String, String> environment) {
    return Stream.of(
            words(environment, "JAVA_TOOL_OPTIONS"),
            words(environment, "JDK_JAVA_OPTIONS"),
            jvmArgs,
            words(environment, "_JAVA_OPTIONS"))
        .flatMap(List::stream)
        .toList();
  }

  /** Returns the options that the user has given the nodes, including those in the environment. */
  List<String> inEffect() {
    return inEffect(arguments(), System.getenv());
  }

  private static List<String> words(Map<String, String> environment, String variable) {
    return List.of(environment.getOrDefault(variable, "").split("[\\s'\"]+", -1));
  }

  /**
   * Returns these options as JVM arguments.
   *
   * @throws IllegalArgumentException if the heap is malformed, out of range or set twice
   */
  List<String> arguments() {
    return arguments(machineMemoryBytes() >> 20);
  }

  /** Returns these options for JVMs on other machines, whose memory is not known. */
  List<String> remoteArguments() {
    return arguments(Long.MAX_VALUE);
  }

  private List<String> arguments(long memoryMib) {
    // The JVM needs `--add-opens VALUE` as two words or with an equals sign.
    Stream<String> given = options.stream().map(each -> each.replaceFirst("^(--[a-z-]+) +", "$1="));
    if (heap == null) {
      return given.toList();
    }
    if (options.stream().anyMatch(MAX_HEAP.asMatchPredicate())) {
      throw new IllegalArgumentException("--heap and --jvm-option both set the heap; remove one");
    }
    return Stream.concat(Stream.of("-Xmx" + mebibytesOf(heap, memoryMib) + "m"), given).toList();
  }

  /** Tests if the user has sized the heap, by these options or in the environment. */
  boolean isHeapChosen() {
    return inEffect().stream().anyMatch(SIZES_HEAP.asMatchPredicate());
  }

  /** Returns a warning if this many heaps of {@code --heap} exceed the memory. */
  Optional<String> describeOvercommit(int nodes) {
    long memoryMib = machineMemoryBytes() >> 20;
    return Optional.ofNullable(heap)
        .filter(size -> mebibytesOf(size, memoryMib) * nodes > memoryMib)
        .map(size ->
            "%s heaps of %s exceed the memory of %s MiB, so the system may kill nodes; lower --heap or --nodes"
                .formatted(nodes, size, memoryMib));
  }

  private static long mebibytesOf(String size, long memoryMib) {
    Matcher parts = SIZE.matcher(size);
    double mebibytes = 0;
    if (parts.matches()) {
      String unit = parts.group(2);
      int power = unit == null ? 0 : "kmgt".indexOf(unit.toLowerCase(Locale.ROOT)) + 1;
      mebibytes = Double.parseDouble(parts.group(1)) * Math.pow(1_024, power - 2);
    }
    if (mebibytes < MIN_HEAP_MIB || mebibytes > memoryMib) {
      String limit = memoryMib == Long.MAX_VALUE ? "a host" : memoryMib + "m";
      throw new IllegalArgumentException(
          "--heap must be a size such as 512m or 4g, from %sm to the memory of %s, but is [%s]"
              .formatted(MIN_HEAP_MIB, limit, size));
    }
    return (long) mebibytes;
  }
}
