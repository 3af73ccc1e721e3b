package io.cusinart.core.node.programs;

import io.cusinart.core.node.programs.Leftover.Kind;
import io.cusinart.core.node.restarts.RestartService;
import io.cusinart.core.services.HealthIssue;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Describes leftovers as health issues. Pure.
 *
 * @param names returns the name of a program
 */
record LeftoverIssues(String node, LongFunction<String> names) {
  static final String CHECK = "leftovers";

  /** The length beyond which a health issue would lose its remedy. */
  private static final int MAX_CHARS = 299;

  private static final int MAX_SOURCE_CHARS = 80;
  private static final int MAX_TARGET_CHARS = 50;

  /**
   * Returns the issues of tasks and threads.
   *
   * @param all merged leftovers
   * @param blocked whether stuck tasks keep other tasks from starting
   */
  Map<Kind, HealthIssue> ofThreads(List<Leftover> all, boolean blocked) {
    var issues = new EnumMap<Kind, HealthIssue>(Kind.class);
    describe(all, "tasks or threads of ended programs that still compute", Kind.RUNAWAY_TASKS)
        .ifPresent(
            text -> issues.put(Kind.RUNAWAY_TASKS, HealthIssue.warns("runaway-tasks", text)));
    describe(
            all,
            "threads that tasks have left running, which keep their build in memory",
            Kind.THREADS)
        .ifPresent(text -> issues.put(Kind.THREADS, HealthIssue.warns(CHECK, text)));
    Optional<HealthIssue> stuck =
        blocked
            ? describe(
                    all,
                    "tasks that ignore their cancellation and keep others from starting",
                    Kind.STUCK_TASKS,
                    Kind.RUNAWAY_TASKS)
                .map(text -> HealthIssue.needsRestart(CHECK, text))
            : describe(all, "tasks that ignore their cancellation", Kind.STUCK_TASKS)
                .map(text -> HealthIssue.warns(CHECK, text));
    stuck.ifPresent(issue -> issues.put(Kind.STUCK_TASKS, issue));
    return issues;
  }

  HealthIssue ofDescriptors(DescriptorWatch.Leak leak) {
    String text =
        withRemedy(
            "%s of %s file descriptors are open%s; tasks have left %s"
                .formatted(
                    leak.open(),
                    leak.limit(),
                    leak.target().isEmpty()
                        ? ""
                        : ", most often " + tailOf(leak.target(), MAX_TARGET_CHARS),
                    leak.origins().isEmpty()
                        ? "them"
                        : (leak.exact() ? "" : "probably ") + originsOf(leak.origins())));
    return leak.usedUp() ? HealthIssue.needsRestart(CHECK, text) : HealthIssue.warns(CHECK, text);
  }

  /** Names no program, because a correct one cannot unload a library. */
  HealthIssue ofLibraries(LibraryUsage usage) {
    var parts = new ArrayList<String>();
    usage
        .findLargest()
        .ifPresent(largest -> {
          long others = usage.bytes() - largest.getValue();
          parts.add(
              "%s of %s%s (limit %s)"
                  .formatted(
                      sizeOf(largest.getValue()),
                      tailOf(largest.getKey(), MAX_TARGET_CHARS),
                      others == 0 ? "" : " and " + sizeOf(others) + " of others",
                      sizeOf(usage.limitBytes())));
        });
    if (!usage.threads().isEmpty()) {
      parts.add(
          "%s of their threads (limit %s), such as %s"
              .formatted(
                  Leftover.total(usage.threads()),
                  LibraryUsage.MAX_THREADS,
                  shortSourceOf(usage.threads().getFirst())));
    }
    String problem =
        "the JVM keeps native libraries of ended programs: " + String.join(", and ", parts);
    return usage.isRestartDue()
        ? HealthIssue.warns(
            RestartService.LIBRARIES_CHECK,
            join(
                problem,
                "; unless the node restarts by itself, run `cusinart restart %s`".formatted(node)))
        : HealthIssue.warns(
            CHECK, join(problem, "; this is normal, and needs a restart only at the limit"));
  }

  private static String sizeOf(long bytes) {
    return bytes < LibraryUsage.MIB ? bytes / 1_024 + " KiB" : bytes / LibraryUsage.MIB + " MiB";
  }

  private Optional<String> describe(List<Leftover> all, String what, Kind... kinds) {
    List<Leftover> found =
        all.stream().filter(each -> List.of(kinds).contains(each.kind())).toList();
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(withRemedy(what + ": " + originsOf(found)));
  }

  private String originsOf(List<Leftover> found) {
    Leftover largest = found.getFirst();
    long others = Leftover.total(found) - largest.count();
    return "%s from program %s%s%s"
        .formatted(
            largest.count(),
            names.apply(largest.program()),
            largest.source().isEmpty() ? "" : ", " + shortSourceOf(largest),
            others == 0 ? "" : ", and " + others + " more");
  }

  static String shortSourceOf(Leftover leftover) {
    return tailOf(leftover.source(), MAX_SOURCE_CHARS);
  }

  private static String tailOf(String text, int maxChars) {
    return text.length() <= maxChars ? text : "…" + text.substring(text.length() - maxChars);
  }

  private String withRemedy(String problem) {
    return join(
        problem,
        "; fix the program or use --isolate, and run `cusinart restart %s`".formatted(node));
  }

  private static String join(String problem, String remedy) {
    return HealthIssue.oneLine(problem, Math.max(0, MAX_CHARS - remedy.length())) + remedy;
  }
}
