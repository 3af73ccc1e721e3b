package io.cusinart.cli.hotspots;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Where the time of the workers has gone. Stacks begin with their innermost frame. */
final class HotspotReport {
  private static final int MAX_LINES = 10;

  /**
   * The figures of one or more JVMs.
   *
   * @param running like the following ones, the sum of the periodic counts of such tasks
   */
  record Figures(long millis, long pauseMillis, long running, long waiting, long isolated) {
    static final Figures NONE = new Figures(0, 0, 0, 0, 0);

    Figures plus(Figures other) {
      return new Figures(
          millis + other.millis,
          pauseMillis + other.pauseMillis,
          running + other.running,
          waiting + other.waiting,
          isolated + other.isolated);
    }
  }

  /**
   * A worker with its child JVMs.
   *
   * @param incomplete the number of children whose last samples, or all, are missing
   */
  record Node(String name, Figures own, List<Figures> children, int incomplete) {
    Figures ofChildren() {
      return children.stream().reduce(Figures.NONE, Figures::plus);
    }

    Figures total() {
      return own.plus(ofChildren());
    }
  }

  private final List<Node> nodes = new ArrayList<>();
  private final Map<String, Long> nanosByPlace = new HashMap<>();
  private final FlameGraphPage graph = new FlameGraphPage();

  void addNode(Node node) {
    nodes.add(node);
  }

  /** Adds the CPU time of a stack, which is empty if no sample tells where it was used. */
  void addSamples(List<StackTraceElement> stack, long nanos) {
    nanosByPlace.merge(HotspotPlaces.of(stack), nanos, Long::sum);
    graph.add(stack, Math.round(nanos / 1e6));
  }

  /** Returns the text for the terminal. */
  List<String> lines() {
    var ofJobs = new HashMap<>(nanosByPlace);
    HotspotPlaces.OVERHEADS.forEach(ofJobs::remove);
    long total = ofJobs.values().stream().mapToLong(each -> each).sum();
    var lines = new ArrayList<String>();
    lines.add(
        "hottest lines, in %s of CPU time of all programs on the workers:"
            .formatted(seconds(total)));
    ofJobs.entrySet().stream()
        .filter(each -> each.getValue() > 0 && each.getValue() * 100 >= total)
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(MAX_LINES)
        .forEach(
            each -> lines.add("%7s  %s".formatted(percent(each.getValue(), total), each.getKey())));
    lines.add("");
    lines.add(
        HotspotPlaces.OVERHEADS.stream()
            .map(place -> seconds(nanosByPlace.getOrDefault(place, 0L)) + " for " + place)
            .collect(Collectors.joining(", ", "besides: ", "")));
    nodes.stream().map(HotspotReport::describe).forEach(lines::add);
    if (nodes.stream().map(Node::total).anyMatch(each -> each.waiting() > each.running())) {
      lines.add("tasks mostly wait; while they do, `cusinart stack` shows where");
    }
    return lines;
  }

  private static String describe(Node node) {
    var text = new StringJoiner("; ", node.name() + ": ", "");
    text.add(describeCollections(node));
    long waiting = node.total().waiting();
    long tasks = waiting + node.total().running();
    if (tasks > 0) {
      text.add("waiting %s of the tasks' time".formatted(percent(waiting, tasks)));
    } else if (node.own().isolated() == 0) {
      text.add("no task was seen");
    }
    if (node.incomplete() > 0) {
      text.add("some samples of %s are missing".formatted(countChildren(node.incomplete())));
    }
    return text.toString();
  }

  private static String describeCollections(Node node) {
    String ofWorker =
        "garbage collection %s of %s s"
            .formatted(shareOfPauses(node.own()), Math.round(node.own().millis() / 1_000.0));
    return node.children().isEmpty()
        ? ofWorker
        : "%s, and %s in %s"
            .formatted(
                ofWorker, shareOfPauses(node.ofChildren()), countChildren(node.children().size()));
  }

  private static String shareOfPauses(Figures figures) {
    return percent(figures.pauseMillis(), figures.millis());
  }

  private static String countChildren(int count) {
    return count == 1 ? "1 child JVM" : count + " child JVMs";
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
  }

  private static String percent(long part, long whole) {
    return Math.min(100, Math.round(100.0 * part / Math.max(1, whole))) + " %";
  }

  /** Writes a page that needs no other file. */
  void writeFlameGraph(Path file) throws IOException {
    graph.write(file);
  }
}
