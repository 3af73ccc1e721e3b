package io.cusinart.cli.hotspots;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.hotspots.HotspotReport.Figures;
import io.cusinart.cli.hotspots.HotspotReport.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The places to which samples are charged, and the shares of a node. */
final class HotspotReportTest {
  private static final long MILLI = 1_000_000;
  private static final String KRYO = "com.esotericsoftware.kryo.Kryo";
  private static final String BODY = "io.cusinart.core.execution.AttemptBody";

  private final HotspotReport report = new HotspotReport();

  private static List<StackTraceElement> stack(String... classes) {
    return Stream.of(classes).map(name -> new StackTraceElement(name, "run", "", 7)).toList();
  }

  @Test
  void aSampleBelongsToTheInnermostLineOfTheUserOrToEncoding() {
    report.addSamples(
        stack("java.util.HashMap", "org.lib.Parser", "a.b.Rule", "a.b.Job", BODY), 600 * MILLI);
    report.addSamples(stack("java.lang.String", KRYO, "a.b.Job", BODY), 300 * MILLI);
    report.addSamples(stack("org.apache.pekko.Actor", "java.lang.Thread"), 400 * MILLI);
    report.addSamples(stack(), 100 * MILLI);
    report.addSamples(stack("java.lang.ClassLoader", KRYO, BODY), 200 * MILLI);
    report.addSamples(stack("java.lang.ClassLoader", "jdk.jfr.Recording"), 100 * MILLI);
    report.addSamples(stack("java.util.Arrays", "java.lang.Thread"), 99 * MILLI);
    report.addSamples(stack("Rare", BODY), MILLI);

    assertThat(report.lines())
        .containsExactly(
            "hottest lines, in 1.0 s of CPU time of all programs on the workers:",
            "   60 %  a.b.Rule.run:7",
            "   30 %  (encoding and decoding)",
            "   10 %  (threads that run only the JDK's code)",
            "",
            "besides: 0.5 s for background work of the nodes, 0.2 s for loading classes, 0.1 s for this recording");
  }

  @Test
  void eachNodeHasItsSharesOfCollectionsAndWaiting() {
    var isolating = new Figures(4_000, 0, 0, 0, 5);
    var children = List.of(new Figures(3_000, 400, 9, 0, 0), new Figures(1_000, 0, 0, 1, 0));
    report.addNode(new Node("a", new Figures(10_000, 8_100, 1, 3, 0), List.of(), 0));
    report.addNode(new Node("b", Figures.NONE, List.of(), 0));
    report.addNode(new Node("c", isolating, children, 1));
    report.addNode(new Node("d", isolating, List.of(), 0));

    assertThat(report.lines())
        .endsWith(
            "a: garbage collection 81 % of 10 s; waiting 75 % of the tasks' time",
            "b: garbage collection 0 % of 0 s; no task was seen",
            "c: garbage collection 0 % of 4 s, and 10 % in 2 child JVMs; waiting 10 % of the tasks' time; some samples of 1 child JVM are missing",
            "d: garbage collection 0 % of 4 s",
            "tasks mostly wait; while they do, `cusinart stack` shows where");
  }

  @Test
  void aNameCannotEndTheScriptOfTheGraph(@TempDir Path folder) throws IOException {
    report.addSamples(stack("A</script><b>"), MILLI);

    report.writeFlameGraph(folder.resolve("graph.html"));

    assertThat(Files.readString(folder.resolve("graph.html")))
        .contains("A<?script><b>.run")
        .doesNotContain("A</script>");
  }
}
