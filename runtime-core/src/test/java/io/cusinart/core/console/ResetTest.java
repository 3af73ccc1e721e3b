package io.cusinart.core.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.facts.Fact.SharedSetting;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.ReferenceConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Undoes changes of settings, and tells where values come from. */
final class ResetTest {

  private static final String KEY = "TCP::MaxConnections";
  private static final Clock STOPPED = Clock.fixed(Instant.ofEpochMilli(1_000), ZoneOffset.UTC);

  @RegisterExtension
  private final LogRecorder log = new LogRecorder(SettingSources.class.getName());

  @TempDir private Path root;

  /** The changes that nodes have published. */
  private final List<Fact> cluster = new ArrayList<>();

  private record Range(int least, int most) {
    Range {
      if (least > most) {
        throw new IllegalArgumentException("Min must not exceed Max");
      }
    }
  }

  private record Node(Configurators modules, SharedSettings shared) {
    String run(String line) {
      var console = new ConsoleCommandHandler("a", modules, shared, PeerSettingsClient.NONE);
      return String.join("\n", console.answer(line, "ada").lines());
    }
  }

  /** Starts a node whose file sets the connections. It has not heard from the cluster yet. */
  private Node start(String name, int connections) throws IOException {
    return start(name, "transport.max-accepted = " + connections, connections);
  }

  private Node start(String name, String file, int connections) throws IOException {
    Config config =
        ClusterToml.parse("cluster.toml", file)
            .values()
            .withFallback(ReferenceConf.load("cusinart"));
    Path directory = Files.createDirectories(root.resolve(name));
    Configurators modules = Configurators.in(directory, STOPPED);
    var shared = new SharedSettings(modules, Optional.of(directory), config, STOPPED);
    modules.register(
        Sample.module(new AtomicSettings<>(Sample.FIRST.withConnections(connections))));
    modules.register(
        new RecordConfigurator<>(
            "Shop",
            new AtomicSettings<>(new Range(10, 100)),
            List.of(
                LiveSetting.<Range>whole("Min", "least", 0, 1_000)
                    .in(Range::least, (range, next) -> new Range(next, range.most())),
                LiveSetting.<Range>whole("Max", "most", 1, 1_000)
                    .in(Range::most, (range, next) -> new Range(range.least(), next)))));
    shared.publishTo(cluster::add);
    return new Node(modules, shared);
  }

  private Node join(Node node) {
    node.shared().applyFacts(List.copyOf(cluster));
    return node;
  }

  @Test
  void resetReturnsToTheFileAtOnceAndAfterARestart() throws IOException {
    start("a", 100).run("set TCP::MaxConnections 7");
    Node node = start("a", 200);

    assertThat(node.run("reset transport.max-accepted"))
        .isEqualTo("TCP::MaxConnections is now 200.\nRestarting StreamManager.");

    assertThat(node.modules().findChanged("TCP", "MaxConnections")).isEmpty();
    assertThat(node.run("history 1")).endsWith("ada (reset) TCP::MaxConnections: 7 -> 200");
    assertThat(node.run("reset " + KEY)).isEqualTo(KEY + " has its configured value.");
    assertThat(start("a", 300).run("get " + KEY)).isEqualTo("300");
  }

  @Test
  void resetReturnsToAValueThatOnlyTheFileAllows() throws IOException {
    Node node = start("a", 9_000);
    node.run("set TCP::MaxConnections 7");

    assertThat(node.run("reset " + KEY)).startsWith(KEY + " is now 9000.");
  }

  @Test
  void resetRemovesTheSavedValueOfAModuleThatIsGone() throws IOException {
    start("a", 100).run("set Shop::Max 50");
    Configurators modules = Configurators.in(root.resolve("a"));

    new Node(modules, new SharedSettings(modules, Optional.empty())).run("reset Shop::Max");

    assertThat(start("a", 100).run("get Shop::Max")).isEqualTo("100");
  }

  @Test
  void resetForAllNodesReachesANodeThatWasDownAndALaterOne() throws IOException {
    Node node = start("a", 100);
    node.run("set TCP::MaxConnections 7 --all-nodes");
    assertThat(join(start("down", 200)).run("get " + KEY)).isEqualTo("7");

    node.run("reset TCP::MaxConnections --all-nodes");

    assertThat(join(start("down", 200)).run("get " + KEY)).isEqualTo("200");
    assertThat(join(start("later", 300)).run("get " + KEY)).isEqualTo("300");
    node.run("set TCP::MaxConnections 8 --all-nodes");
    assertThat(join(start("down", 200)).run("get " + KEY)).isEqualTo("8");
  }

  @Test
  void changeOfOneNodeAfterAResetForAllNodesStays() throws IOException {
    Node node = start("a", 100);
    node.run("reset TCP::MaxConnections --all-nodes");
    node.run("set TCP::MaxConnections 7");

    assertThat(join(start("a", 100)).run("get " + KEY)).isEqualTo("7");
  }

  @Test
  void resetIsPublishedForAModuleThatNoNodeHas() throws IOException {
    start("a", 100).run("reset TCP::MaxConnections --all-nodes");

    assertThat(cluster)
        .containsExactly(
            new SharedSetting("CusinartReset::TCP.MaxConnections", "", 1_000, "ada at a"));
  }

  @Test
  void nodeDoesNotSpreadAValueThatItNoLongerHas() throws IOException {
    start("a", 100).run("set TCP::MaxConnections 7 --all-nodes");
    Files.delete(root.resolve("a").resolve(StoredSettings.FILE));
    cluster.clear();

    start("a", 100);

    assertThat(cluster).isEmpty();
  }

  @Test
  void valueForAllNodesStaysOnANodeWhoseFileHadItToo() throws IOException {
    start("a", 100).run("set TCP::MaxConnections 7 --all-nodes");
    join(start("b", 7));

    assertThat(join(start("b", 200)).run("get " + KEY)).isEqualTo("7");
  }

  @Test
  void refusalShowsTheMessageOfTheModule() throws IOException {
    Node node = start("a", 100);

    assertThat(node.run("set Shop::Max 5"))
        .isEqualTo("Shop::Max cannot be [5]: Min must not exceed Max");
    node.run("set Shop::Min 1");
    node.run("set Shop::Max 5");
    assertThat(node.run("reset Shop::Min"))
        .isEqualTo("Shop::Min cannot be [10]: Min must not exceed Max");
    assertThat(start("a", 100).run("list Shop"))
        .isEqualTo("Shop::Max = 5 (set on this node)\nShop::Min = 1 (set on this node)");
  }

  @Test
  void refusedValueForAllNodesIsAppliedWhenAnotherArrivesThatAllowsIt() throws IOException {
    Node node = start("a", 100);
    cluster.add(new SharedSetting("Shop::Max", "5", 20, "bob at b"));
    assertThat(join(node).run("get Shop::Max")).isEqualTo("100");

    cluster.add(new SharedSetting("Shop::Min", "1", 10, "bob at b"));

    assertThat(join(node).run("get Shop::Max")).isEqualTo("5");
  }

  @Test
  void refusedValueForAllNodesDoesNotReplaceALaterOneOfThisNode() throws IOException {
    Node node = start("a", 100);
    cluster.add(new SharedSetting("Shop::Max", "5", 20, "bob at b"));
    join(node).run("set Shop::Max 50");

    cluster.add(new SharedSetting("Shop::Min", "1", 10, "bob at b"));

    assertThat(join(node).run("get Shop::Max")).isEqualTo("50");
  }

  @Test
  void listNamesTheSourceOfEachValue() throws IOException {
    assertThat(start("a", "", 1_024).run("list TCP")).contains(KEY + " = 1024 (default)\n");
    assertThat(start("a", "", 300).run("list TCP")).contains(KEY + " = 300 (configured)\n");
    Node node = start("a", 100);
    assertThat(node.run("list"))
        .contains("Shop::Min = 10 (configured)\n" + KEY + " = 100 (cluster.toml:1)\n");

    node.run("set TCP::MaxConnections 7 --all-nodes");
    assertThat(node.run("list TCP"))
        .contains(KEY + " = 7 (set for all nodes by ada at a; cluster.toml:1: 100)\n");
    node.run("set TCP::MaxConnections 8");
    assertThat(node.run("list TCP"))
        .contains(KEY + " = 8 (set on this node; cluster.toml:1: 100)\n");
  }

  @Test
  void startWarnsOnlyOfASavedValueThatOverridesTheFile() throws IOException {
    start("a", 100).run("set TCP::MaxConnections 7 --all-nodes");
    start("a", 7);
    start("a", "", 1_024);
    start("b", 100).shared().setForAllNodes(KEY, "7", "the reconciler on a");
    start("b", 100);
    assertThat(log.lines()).isEmpty();

    start("a", 200);

    assertThat(log.lines())
        .containsExactly(
            "The saved value [7] of [TCP::MaxConnections] overrides [200] (cluster.toml:1); to undo"
                + " that, run `cusinart ctl reset TCP::MaxConnections --all-nodes'");
  }

  @Test
  void valueWithALineBreakIsRefusedInsteadOfDamagingTheFile() throws IOException {
    Node node = start("a", 100);
    var text =
        new LiveSetting<String>(
            "Motd", "greeting", "a text", now -> now, (_, next) -> next, Optional.empty());
    node.modules()
        .register(new RecordConfigurator<>("Chat", new AtomicSettings<>("hi"), List.of(text)));

    assertThat(node.run("set Chat::Motd a\rb")).contains("line break");
    node.run("set Chat::Motd 'a\tb' --all-nodes");
    cluster.clear();
    start("a", 100);

    assertThat(cluster).containsExactly(new SharedSetting("Chat::Motd", "a\tb", 1_000, "ada at a"));
  }
}
