package io.cusinart.cli.admin;

import io.cusinart.core.internal.exceptions.ProgramLines;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import one.convert.Arguments;
import one.convert.CallStack;
import one.convert.FlameGraph;
import one.convert.Frame;

/** Where the time of the workers has gone. Stacks begin with their innermost frame. */
final class HotspotReport {
  private static final int MAX_LINES = 10;
  private static final String ENCODING = "(encoding and decoding)";
  private static final String RUNTIME = "(Cusinart and the JDK)";
  private static final Pattern ENCODERS =
      Pattern.compile("(io\\.cusinart\\.core\\.serialization|com\\.esotericsoftware)\\..*");

  /**
   * The figures of a worker.
   *
   * @param running like the following ones, the sum of the periodic counts of such tasks
   */
  record Node(
      String name, long millis, long pauseMillis, long running, long waiting, long isolated) {}

  private final List<Node> nodes = new ArrayList<>();
  private final Map<String, Long> samples = new HashMap<>();
  private final FlameGraph graph = new FlameGraph(new Arguments("--title", "cusinart hotspots"));

  void addNode(Node node) {
    nodes.add(node);
  }

  void addSamples(List<StackTraceElement> stack, long count) {
    List<StackTraceElement> inner =
        stack.stream().takeWhile(each -> !ENCODERS.matcher(each.getClassName()).matches()).toList();
    String place = userLineOf(inner).orElse(inner.size() < stack.size() ? ENCODING : RUNTIME);
    samples.merge(place, count, Long::sum);
    var calls = new CallStack();
    for (StackTraceElement frame : stack.reversed()) {
      // The library puts names into a script, and escapes only quotes.
      String name = frame.getClassName() + "." + frame.getMethodName();
      calls.push(name.replaceAll("[/!\\p{Cntrl}]", "?"), Frame.TYPE_JIT_COMPILED);
    }
    graph.addSample(calls, count);
  }

  private static Optional<String> userLineOf(List<StackTraceElement> stack) {
    return ProgramLines.find(stack.stream().map(StackTraceElement::toString).toList())
        .map(line -> line.replaceAll("[()]", ""));
  }

  /** Returns the text for the terminal. */
  List<String> lines() {
    long total = samples.values().stream().mapToLong(each -> each).sum();
    var lines = new ArrayList<String>();
    lines.add("hottest lines, in %s samples of all programs on the workers:".formatted(total));
    samples.entrySet().stream()
        .filter(each -> each.getValue() * 100 >= total)
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(MAX_LINES)
        .forEach(
            each -> lines.add("%7s  %s".formatted(percent(each.getValue(), total), each.getKey())));
    lines.add("");
    lines.add(
        "encoding: %s of the samples"
            .formatted(percent(samples.getOrDefault(ENCODING, 0L), total)));
    nodes.stream().map(HotspotReport::describe).forEach(lines::add);
    if (nodes.stream().anyMatch(node -> node.waiting() > node.running())) {
      lines.add("tasks mostly wait; while they do, `cusinart stack` shows where");
    }
    return lines;
  }

  private static String describe(Node node) {
    long tasks = node.running() + node.waiting();
    return "%s: garbage collection %s of %s s; %s%s"
        .formatted(
            node.name(),
            percent(node.pauseMillis(), node.millis()),
            Math.round(node.millis() / 1_000.0),
            tasks == 0
                ? "no task was seen"
                : "waiting %s of the tasks' time".formatted(percent(node.waiting(), tasks)),
            node.isolated() == 0 ? "" : "; isolated tasks are not recorded");
  }

  private static String percent(long part, long whole) {
    return Math.min(100, Math.round(100.0 * part / Math.max(1, whole))) + " %";
  }

  /** Writes a page that needs no other file. */
  void writeFlameGraph(Path file) throws IOException {
    try (OutputStream page = Files.newOutputStream(file)) {
      graph.dump(page);
    }
  }
}
