package io.cusinart.childjvms;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The options of the JVMs that commands start (decision 0034). The launcher script has the same
 * values for the JVM that it starts, and {@code LauncherTest} compares them. No option may change
 * the layout of objects.
 */
public final class JvmTuning {

  private static final List<String> COMMON =
      List.of(
          // The profiles in an AOT cache are those of a start, and would mislead the compiler.
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-AOTReplayTraining",
          // Optimized code would throw frequent exceptions without a message and a stack trace.
          "-XX:-OmitStackTraceInFastThrow");

  private static final List<String> NODE =
      List.of(
          // Delays the C2 compiler until the start is over.
          "-XX:Tier4InvocationThreshold=30000",
          "-XX:Tier4MinInvocationThreshold=8000",
          "-XX:Tier4CompileThreshold=80000",
          "-XX:Tier4BackEdgeThreshold=400000",
          // The code that each task or write runs through keeps about the JVM's own thresholds.
          "-XX:CompileCommand=quiet",
          "-XX:CompileCommand=CompileThresholdScaling,io.cusinart.core.*::*,0.15",
          "-XX:CompileCommand=CompileThresholdScaling,io.netty.*::*,0.15",
          "-XX:CompileCommand=CompileThresholdScaling,io.cusinart.state.*::*,0.15",
          // The patterns of the start stay interpreted, and so out of the type profiles of tasks.
          "-XX:CompileCommand=CompileThresholdScaling,java.util.regex.*::*,10.0",
          // The serial collector's loops have no safepoints, and so no lines for a profile.
          "-XX:+DebugNonSafepoints",
          // A crashed node whose report is stuck would stay for two minutes.
          "-XX:ErrorLogTimeout=10",
          // Relocation would make most pages of the AOT cache private to each node.
          "-XX:ArchiveRelocationMode=0");

  /** Options that set a lower bound for the heap, or that name a file which may do so. */
  private static final Pattern INITIAL_HEAP =
      Pattern.compile(
          "(-Xm[sn]|-XX:((Min|Initial)(HeapSize|RAM)|NewSize|VMOptionsFile=|Flags=)|@).*");

  private static final int FIRST_JAVA_WITH_FINAL_FIELD_CHECK = 26;

  private JvmTuning() {}

  /** Returns the options that allow native access, Unsafe, and the mutation of final fields. */
  public static List<String> permissions() {
    return permissionsOn(Runtime.version().feature());
  }

  /** Returns {@link #permissions} for a feature version of Java, which refuses later options. */
  public static List<String> permissionsOn(int java) {
    var options =
        new ArrayList<>(
            List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
    if (java >= FIRST_JAVA_WITH_FINAL_FIELD_CHECK) {
      // Unlike --enable-final-field-mutation, this keeps the linked classes of an AOT cache.
      options.add("--illegal-final-field-mutation=allow");
    }
    return List.copyOf(options);
  }

  /**
   * Returns the options of a node. Its heap starts small unless the user has chosen otherwise,
   * because the JVM's default is 1/64 of the memory, which the start fills with garbage. A node
   * with services keeps that default, because the key-value store is slower with a small heap.
   *
   * @param others the other options that are in effect
   * @param arguments the arguments of {@code cusinart node}
   */
  public static List<String> forNode(List<String> others, List<String> arguments) {
    var options = new ArrayList<>(permissions());
    options.addAll(COMMON);
    options.addAll(NODE);
    if (arguments.stream().noneMatch(each -> each.startsWith("--service"))
        && others.stream().noneMatch(INITIAL_HEAP.asMatchPredicate())) {
      options.add("-Xms48m");
    }
    return List.copyOf(options);
  }

  /** Returns the options of a program that runs on a worker's machine. */
  public static List<String> forDriver() {
    var options = new ArrayList<>(permissions());
    options.addAll(COMMON);
    return List.copyOf(options);
  }
}
