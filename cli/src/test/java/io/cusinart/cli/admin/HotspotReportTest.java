package io.cusinart.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The places to which samples are charged, and the shares of a node. */
final class HotspotReportTest {
  private static final String KRYO = "com.esotericsoftware.kryo.Kryo";
  private static final String BODY = "io.cusinart.core.execution.AttemptBody";

  private final HotspotReport report = new HotspotReport();

  private static List<StackTraceElement> stack(String... classes) {
    return Stream.of(classes).map(name -> new StackTraceElement(name, "run", "", 7)).toList();
  }

  @Test
  void aSampleBelongsToTheInnermostLineOfTheUserOrToEncoding() {
    report.addSamples(
        stack("java.util.HashMap", "org.lib.Parser", "a.b.Rule", "a.b.Job", BODY), 600);
    report.addSamples(stack("java.lang.String", KRYO, "a.b.Job", BODY), 300);
    report.addSamples(stack("io.netty.Loop", "org.apache.pekko.Actor", "java.lang.Thread"), 99);
    report.addSamples(stack("Rare", BODY), 1);

    assertThat(report.lines())
        .containsExactly(
            "hottest lines, in 1000 samples of all programs on the workers:",
            "   60 %  a.b.Rule.run:7",
            "   30 %  (encoding and decoding)",
            "   10 %  (Cusinart and the JDK)",
            "",
            "encoding: 30 % of the samples");
  }

  @Test
  void eachNodeHasItsSharesOfCollectionsAndWaiting() {
    report.addNode(new HotspotReport.Node("a", 10_000, 8_100, 1, 3, 0));
    report.addNode(new HotspotReport.Node("b", 0, 0, 0, 0, 5));

    assertThat(report.lines())
        .endsWith(
            "a: garbage collection 81 % of 10 s; waiting 75 % of the tasks' time",
            "b: garbage collection 0 % of 0 s; no task was seen; isolated tasks are not recorded",
            "tasks mostly wait; while they do, `cusinart stack` shows where");
  }

  @Test
  void aNameCannotEndTheScriptOfTheGraph(@TempDir Path folder) throws IOException {
    report.addSamples(stack("A</script><b>"), 1);

    report.writeFlameGraph(folder.resolve("graph.html"));

    assertThat(Files.readString(folder.resolve("graph.html")))
        .contains("A<?script><b>.run")
        .doesNotContain("A</script>");
  }
}
