package io.cusinart.state;

import com.typesafe.config.Config;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.services.Storage;
import io.cusinart.state.internal.service.DormantState;
import io.cusinart.state.replica.StateSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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

  /**
   * Makes a worker serve replicated state to clients and to other workers, whether or not they ask
   * it to start the service. The service starts now if the worker may have stored state, and
   * otherwise on its first use.
   */
  public static void serveOnWorker(KernelServices node) {
    boolean stored =
        !StateSettings.from(node.config()).store().isEmpty()
            || node.storage("state")
                .map(Storage::directory)
                .filter(StatePlugin::mayHaveFiles)
                .isPresent();
    if (stored) {
      new StatePlugin().start(node);
    } else if (node.findService(StateManager.class).isEmpty()) {
      DormantState.install(node);
    }
  }

  private static boolean mayHaveFiles(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isPresent();
    } catch (IOException _) {
      // The start of the service reports a directory that cannot be read.
      return !Files.notExists(directory);
    }
  }
}
