package io.cusinart.samples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.DistributedComputation;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.samples.counter.CountVisit;
import io.cusinart.state.ReplicatedState;
import io.cusinart.testkit.computation.TaskHarness;
import io.cusinart.testkit.computation.TaskRun;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the code of the guides to plugins and to tasks that use services. */
@Tag("cluster")
@Timeout(120)
final class PluginGuideTest {

  record Model(String language) {}

  // tag::plugin
  /** Loads a model once on each node, for all tasks that run there. */
  public static final class Translation implements NodePlugin {

    @Override
    public Optional<String> name() {
      return Optional.of("translation");
    }

    @Override
    public Set<Class<?>> provides() {
      return Set.of(Model.class);
    }

    @Override
    public void start(KernelServices node) {
      String language = node.config().getString("cusinart.translation.language");
      node.provide(Model.class, new Model(language));
      node.recordEvent("translation", "the model for " + language + " is loaded");
    }
  }

  // end::plugin

  private final DistributedComputation<String, String> translate =
      (text, task) -> text + " in " + task.service(Model.class).language();

  @Test
  void taskUsesWhatAPluginProvides() {
    Config config =
        ConfigFactory.parseString("cusinart.translation.language = French")
            .withFallback(ConfigFactory.load());
    var plugins = PluginOptions.DEFAULT.withPlugin(new Translation()).withConfig(config);

    try (var node = Cusinart.start(NodeSettings.defaults(), Extensions.NONE.withPlugins(plugins))) {
      assertThat(node.engine().submit(translate, "tea").join()).isEqualTo("tea in French");
    }
  }

  @Test
  void harnessProvidesStateAndTheObjectsThatItWasGiven() throws Exception {
    // tag::harness
    long count = TaskHarness.run(new CountVisit(), "home");

    TaskRun<String> run =
        TaskHarness.of(translate).withService(Model.class, new Model("Welsh")).run("tea");
    // end::harness
    assertThat(count).isOne();
    assertThat(run.value()).isEqualTo("tea in Welsh");
  }

  @Test
  void stateOfAGivenNodeOutlastsTheRunsAndIsSharedWithTheProgram() throws Exception {
    try (var cluster = Cusinart.local(1)) {
      Cusinart node = cluster.nodes().getFirst();
      var harness = TaskHarness.of(new CountVisit()).withServicesOf(node.services());
      assertThat(harness.run("home").value()).isOne();

      try (var state = ReplicatedState.start(node)) {
        assertThat(state.pnCounter("visits/home").blocking().get()).isOne();
      }
      assertThat(harness.run("home").value()).isEqualTo(2);
    }
  }
}
