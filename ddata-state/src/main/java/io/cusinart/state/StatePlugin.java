package io.cusinart.state;

import com.typesafe.config.Config;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.state.replica.StateSettings;
import java.util.Optional;
import java.util.Set;

/** The service {@code state}, which provides the {@link StateManager} and starts on demand. */
public final class StatePlugin implements NodePlugin {

  /** Creates the plugin. */
  public StatePlugin() {}

  @Override
  public Optional<String> name() {
    return Optional.of("state");
  }

  @Override
  public int order() {
    return -300;
  }

  @Override
  public Set<Class<?>> provides() {
    return Set.of(StateManager.class);
  }

  @Override
  public boolean startsOnDemand() {
    return true;
  }

  @Override
  public void checkSettings(Config config) {
    var _ = StateSettings.from(config);
  }

  @Override
  public void start(KernelServices node) {
    ReplicatedState.startAsService(node.service(Cusinart.class), StateSettings.from(node.config()));
  }
}
