package io.cusinart.sharding.internal.results;

import com.typesafe.config.Config;
import io.cusinart.api.ResultStore;
import io.cusinart.core.console.AtomicSettings;
import io.cusinart.core.console.Configurators;
import io.cusinart.core.console.RecordConfigurator;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The service {@code results}, which provides the {@link ResultStore} and starts on demand. */
public final class ResultsPlugin implements NodePlugin {

  /** Creates the plugin. */
  public ResultsPlugin() {}

  @Override
  public Optional<String> name() {
    return Optional.of("results");
  }

  @Override
  public int order() {
    return 100;
  }

  @Override
  public Set<Class<?>> provides() {
    return Set.of(ResultStore.class);
  }

  @Override
  public boolean startsOnDemand() {
    return true;
  }

  @Override
  public void checkSettings(Config config) {
    var _ = ResultSettings.from(config);
  }

  @Override
  public void start(KernelServices node) {
    var settings = new AtomicSettings<>(ResultSettings.from(node.config()));
    var _ = node.provide(ResultStore.class, ShardedResultStore.open(node, settings::now));
    node.findService(Configurators.class)
        .ifPresent(live ->
            live.register(
                new RecordConfigurator<>(
                    "Results", settings, List.of(ResultSettings.maxMemory()))));
  }
}
