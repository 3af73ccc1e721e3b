package io.cusinart.cli.hotspots;

import io.cusinart.core.serialization.exceptions.ProgramLines;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the line of a program, or else the part of the runtime, to which a stack is charged. Stacks
 * begin with their innermost frame. Stateless.
 */
final class HotspotPlaces {
  /** The place of {@link #CHORES}, and of the runtime's stacks that are in no {@link Part}. */
  static final String BACKGROUND = "background work of the nodes";

  static final String LOADING = "loading classes";
  static final String RECORDING = "this recording";

  /** The places whose time does not grow with a job's work, and would blur a short job's shares. */
  static final List<String> OVERHEADS = List.of(BACKGROUND, LOADING, RECORDING);

  private static final String JDK = "(threads that run only the JDK's code)";
  private static final String CORE = "io.cusinart.core.";
  private static final String DATAFLOW = "io.cusinart.dataflow.";
  private static final String ISOLATION = "io.cusinart.childjvms.isolation.";

  /** The prefixes of CLASS#METHOD that make a stack background work, whichever part it is in. */
  static final List<String> CHORES =
      List.of(
          CORE + "execution.TaskExecutor#onSweep",
          CORE + "health.HealthMonitor",
          CORE + "membership.heartbeats.",
          CORE + "transport.security.AccountGuard",
          ISOLATION + "ChildJvm#launch",
          ISOLATION + "ChildMain#reportWaits",
          ISOLATION + "HostMemory");

  /** A part of the runtime. A class belongs to the first one that has a prefix of its name. */
  enum Part {
    ENCODING("(encoding and decoding)", CORE + "serialization.", "com.esotericsoftware."),
    SHUFFLE(
        "(shuffle)",
        DATAFLOW + "Aggregations",
        DATAFLOW + "HashPartitioning",
        DATAFLOW + "Joins",
        DATAFLOW + "Key",
        DATAFLOW + "PartitionReaders$OfParts",
        DATAFLOW + "Recombining",
        DATAFLOW + "SecondHash",
        DATAFLOW + "Shuffle",
        DATAFLOW + "Stage$ByKey",
        DATAFLOW + "Stage$InTurn",
        DATAFLOW + "Steps$BoundedCombining",
        DATAFLOW + "Steps$Combining"),
    BLOCKS(
        "(blocks of shuffles, caches and shared results)",
        CORE + "internal.blocks.",
        DATAFLOW + "PartIterator"),
    SIZES("(estimating the sizes of elements)", DATAFLOW + "SizeEstimator", DATAFLOW + "HeapGuard"),
    SORTING("(sorting a dataset)", DATAFLOW + "ExternalSort", DATAFLOW + "Orderings"),
    DATASETS("(steps of datasets)", DATAFLOW),
    FILES("(file store)", "io.cusinart.files."),
    KEY_VALUE_STORE("(key-value store)", "io.cusinart.kvs."),
    LOG("(commit log)", "io.cusinart.log."),
    ENTITIES("(entities)", "io.cusinart.sharding.entity."),
    SHARDS("(replication of shards)", "io.cusinart.sharding."),
    STATE("(replicated state)", "io.cusinart.state."),
    ACTORS("(calls of actors)", CORE + "internal.spawned.", CORE + "internal.names."),
    CHILDREN("(passing tasks to child JVMs)", ISOLATION),
    NETWORK("(network)", CORE + "transport.", "io.netty."),
    TASKS(
        "(scheduling tasks)",
        CORE + "engine.",
        CORE + "execution.",
        CORE + "submission.scheduling.",
        CORE + "submission.");

    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    final List<String> prefixes;

    Part(String label, String... prefixes) {
      this.label = label;
      this.prefixes = List.of(prefixes);
    }

    static Optional<Part> of(StackTraceElement frame) {
      return Stream.of(values())
          .filter(part -> part.prefixes.stream().anyMatch(frame.getClassName()::startsWith))
          .findFirst();
    }

    /** Tests if this part counts as the shuffle when that calls it. */
    boolean servesShuffle() {
      return this == ENCODING || this == BLOCKS || this == SIZES;
    }
  }

  private HotspotPlaces() {}

  /** Returns the innermost line of the program, unless it calls an encoder, or else a part. */
  static String of(List<StackTraceElement> stack) {
    return findLine(stack).orElseGet(() -> placeInRuntime(stack));
  }

  private static Optional<String> findLine(List<StackTraceElement> stack) {
    List<String> inner =
        stack.stream()
            .takeWhile(frame -> !Part.of(frame).equals(Optional.of(Part.ENCODING)))
            .map(StackTraceElement::toString)
            .toList();
    return ProgramLines.find(inner).map(line -> line.replaceAll("[()]", ""));
  }

  private static String placeInRuntime(List<StackTraceElement> stack) {
    if (hasClass(stack, "jdk.jfr.")) {
      return RECORDING;
    }
    if (stack.stream().anyMatch(HotspotPlaces::loadsClass)) {
      return LOADING;
    }
    if (stack.stream().anyMatch(HotspotPlaces::isChore)) {
      return BACKGROUND;
    }
    // Only a thread that rarely runs has time without a sample.
    boolean ofRuntime =
        stack.isEmpty() || hasClass(stack, "io.cusinart.") || hasClass(stack, "org.apache.pekko.");
    return partOf(stack).map(part -> part.label).orElse(ofRuntime ? BACKGROUND : JDK);
  }

  private static boolean hasClass(List<StackTraceElement> stack, String prefix) {
    return stack.stream().anyMatch(frame -> frame.getClassName().startsWith(prefix));
  }

  private static boolean isChore(StackTraceElement frame) {
    return CHORES.stream()
        .anyMatch((frame.getClassName() + "#" + frame.getMethodName())::startsWith);
  }

  private static boolean loadsClass(StackTraceElement frame) {
    return frame.getClassName().equals("java.lang.ClassLoader")
        || frame.getClassName().equals("java.lang.invoke.MethodHandleNatives")
        || frame.getMethodName().equals("<clinit>");
  }

  private static Optional<Part> partOf(List<StackTraceElement> stack) {
    List<Part> parts = stack.stream().flatMap(frame -> Part.of(frame).stream()).toList();
    return parts.stream()
        .dropWhile(Part::servesShuffle)
        .findFirst()
        .filter(caller -> caller == Part.SHUFFLE)
        .or(() -> parts.stream().findFirst());
  }
}
