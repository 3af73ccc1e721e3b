package io.cusinart.core.console;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import io.cusinart.cli.logging.LoggingModule;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.healing.NodeProvisioner;
import io.cusinart.healing.SelfHealingCluster;
import io.cusinart.healing.plan.ProvisionedNodes;
import io.cusinart.healing.plan.RecoveryStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sets and resets all live settings at random, and expects the same values after a restart and on a
 * later node. The modules are those of a real node with all services, which the test returns to
 * their first values for each simulated start.
 */
@Tag("cluster")
@Tag("slow")
final class AllLiveSettingsTest {

  private static final int SEEDS = 10;
  private static final int COMMANDS = 120;
  private static final int MAX_ATTEMPTS = 2_000;

  private static final List<String> PACKAGES = List.of("Logging::a.b", "Logging::a.b.c");
  private static final List<String> UNITS =
      List.of("", "", "", "", "e-4", "E7", "_000", "ms", " s", " Min", " d", "B", " kb", "MiB");
  private static final List<String> WORDS =
      List.of("info", "DEBUG", "Warning", "ERROR", "Round-Robin", "locality", "act", "OFF");

  @TempDir private Path root;
  private final List<DynamicConfigurator> ofNode = new ArrayList<>();
  private final Map<SettingName, String> first = new TreeMap<>();
  private final Set<String> accepted = new HashSet<>();

  /** The settings of a service, with values that depend on each other. */
  private record Shop(int least, int most, double offset) {
    Shop {
      if (least > most) {
        throw new IllegalArgumentException("Min must not exceed Max");
      }
    }

    static DynamicConfigurator module() {
      return new RecordConfigurator<>(
          "Shop",
          new AtomicSettings<>(new Shop(40, 60, 0)),
          List.of(
              LiveSetting.<Shop>whole("Min", "least", -100, 100)
                  .in(Shop::least, (shop, next) -> new Shop(next, shop.most, shop.offset)),
              LiveSetting.<Shop>whole("Max", "most", -100, 100)
                  .in(Shop::most, (shop, next) -> new Shop(shop.least, next, shop.offset)),
              LiveSetting.<Shop>number("Offset", "offset", -1e12, 1e12)
                  .in(Shop::offset, (shop, next) -> new Shop(shop.least, shop.most, next))));
    }
  }

  /** A platform without nodes, on which a reconciler has nothing to do. */
  private static final class EmptyPlatform implements NodeProvisioner {
    @Override
    public ProvisionedNodes observeNodes() {
      return ProvisionedNodes.of("1", List.of());
    }

    @Override
    public boolean applyStep(String version, RecoveryStep step) {
      return false;
    }
  }

  /** One start of a node with a data directory. */
  private record Start(SharedSettings shared, ConsoleCommandHandler console) {

    boolean run(String line) {
      return console.answer(line + " --all-nodes --yes", "ada").kind()
          == ConfigurationView.Kind.DONE;
    }

    List<String> names() {
      return Stream.concat(console.answer("keys", "ada").lines().stream(), PACKAGES.stream())
          .distinct()
          .sorted()
          .toList();
    }

    /** Returns the values with their sources, and so shows which packages have a level. */
    List<String> values() {
      return console.answer("list", "ada").lines();
    }
  }

  @Test
  void acceptedValuesSurviveARestartAndReachALaterNode() throws IOException {
    try (var cluster =
            LocalCluster.start(
                1,
                NodeSettings.defaults().withData(root.resolve("node").toString()),
                Extensions.NONE.withServices("kvs", "chat", "results"));
        var _ = SelfHealingCluster.start(cluster.nodes().getFirst(), new EmptyPlatform())) {
      ofNode.addAll(cluster.nodes().getFirst().configurators().modules().values());
      for (DynamicConfigurator module : ofNode) {
        module
            .keys()
            .keySet()
            .forEach(key -> first.put(new SettingName(module.name(), key), module.get(key)));
      }
      for (int i = 0; i < SEEDS; i++) {
        check(i);
      }
      var _ = start("last");
    }

    // Cluster::Nodes belongs to `up` and is not saved.
    accepted.add("Cluster::Nodes");
    assertThat(accepted).containsAll(Files.readAllLines(Path.of("../api/live-settings.txt")));
  }

  private void check(long seed) throws IOException {
    var random = new Random(seed);
    Start origin = start(seed + "-origin");
    List<String> configured = origin.values();
    List<String> names = origin.names();
    for (int i = 0; i < COMMANDS; i++) {
      change(origin, pick(names, random), random);
    }
    List<String> changed = origin.values();

    Start restarted = start(seed + "-origin");
    assertThat(restarted.values()).as("after a restart, seed %d", seed).isEqualTo(changed);
    var facts = new ArrayList<Fact>();
    restarted.shared().publishTo(facts::add);
    Collections.shuffle(facts, random);

    Start later = start(seed + "-later");
    for (int arrived = 1; arrived <= facts.size(); arrived++) {
      later.shared().applyFacts(List.copyOf(facts.subList(0, arrived)));
    }
    assertThat(later.values()).as("on a later node, seed %d", seed).isEqualTo(changed);
    later = start(seed + "-later");
    assertThat(later.values()).as("after its restart, seed %d", seed).isEqualTo(changed);

    // The reset of Min may have to wait for that of Max, or the other way round.
    for (String name :
        Collections.nCopies(2, names).stream().flatMap(Collection::stream).toList()) {
      var _ = later.run("reset " + name);
    }
    assertThat(later.values()).as("after all resets, seed %d", seed).isEqualTo(configured);
    assertThat(start(seed + "-later").values()).isEqualTo(configured);
  }

  private void change(Start node, String name, Random random) {
    if (random.nextInt(6) == 0) {
      var _ = node.run("reset " + name);
      return;
    }
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      if (node.run("set %s %s".formatted(name, randomValue(random)))) {
        accepted.add(name);
        return;
      }
    }
  }

  private static String randomValue(Random random) {
    if (random.nextInt(5) == 0) {
      return pick(WORDS, random);
    }
    return pick(List.of("", "", "+", "-"), random)
        + random.nextInt(100)
        + (random.nextInt(4) == 0 ? "." + random.nextInt(10_000) : "")
        + pick(UNITS, random);
  }

  private static String pick(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Start start(String name) throws IOException {
    for (DynamicConfigurator module : ofNode) {
      first.forEach((setting, value) -> {
        if (setting.module().equals(module.name())) {
          module.reset(setting.key(), value).apply();
        }
      });
    }
    Path directory = Files.createDirectories(root.resolve(name));
    Configurators modules = Configurators.in(directory);
    var shared = new SharedSettings(modules, Optional.of(directory));
    ofNode.forEach(modules::register);
    modules.register(new LoggingModule(new LoggerContext()));
    modules.register(Shop.module());
    return new Start(
        shared, new ConsoleCommandHandler("a", modules, shared, PeerSettingsClient.NONE));
  }
}
