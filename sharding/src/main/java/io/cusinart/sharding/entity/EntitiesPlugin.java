package io.cusinart.sharding.entity;

import io.cusinart.core.internal.names.NameStore;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import java.util.Optional;
import java.util.Set;

/**
 * The service {@code entities}, which provides {@link Entities} and starts on demand. It starts
 * after the application's plugins, which may open the entities with their own settings.
 */
public final class EntitiesPlugin implements NodePlugin {

  /** Creates the plugin. */
  public EntitiesPlugin() {}

  @Override
  public Optional<String> name() {
    return Optional.of("entities");
  }

  @Override
  public int order() {
    return 100;
  }

  @Override
  public Set<Class<?>> provides() {
    return Set.of(Entities.class, NameStore.class);
  }

  @Override
  public boolean startsOnDemand() {
    return true;
  }

  @Override
  public void start(KernelServices node) {
    Entities.openAsService(node);
  }
}
