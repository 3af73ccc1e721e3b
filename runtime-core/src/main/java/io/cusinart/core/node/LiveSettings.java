package io.cusinart.core.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.console.AtomicSettings;
import io.cusinart.core.console.Configurators;
import io.cusinart.core.console.ConsoleCommandHandler;
import io.cusinart.core.console.ConsoleServer;
import io.cusinart.core.console.ConsoleSocket;
import io.cusinart.core.console.PeerSettingsQuery;
import io.cusinart.core.console.SharedSettings;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.settings.DataSettings;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The kernel's current settings and the modules that change them while the node runs. Thread-safe.
 *
 * <p>Stored changes are applied when the settings are opened, before any component reads them.
 * Components that can adapt while they run register with {@link #onChange}.
 */
final class LiveSettings {

  private final NodeSettings start;
  private final AtomicSettings<KernelSettings> kernel;
  private final Configurators configurators;
  private final SharedSettings shared;

  private LiveSettings(NodeSettings start, Configurators configurators, Config config) {
    this.start = start;
    this.kernel = new AtomicSettings<>(start.kernel());
    this.configurators = configurators;
    this.shared = new SharedSettings(configurators, directory(start), config);
  }

  /**
   * Opens the settings and applies the changes stored in the data directory. Blocks.
   *
   * @throws io.cusinart.api.RuntimeFailure if the directory is unusable or its file is corrupt
   */
  static LiveSettings open(NodeSettings settings, Extensions extensions) {
    Optional<Path> directory = directory(settings);
    directory.ifPresent(ConsoleSocket::prepare);
    var live =
        new LiveSettings(
            settings,
            directory.map(Configurators::in).orElseGet(Configurators::inMemory),
            extensions.plugins().config().orElseGet(ConfigFactory::empty));
    KernelLiveSettings.of(live.kernel, extensions).forEach(live.configurators::register);
    return live;
  }

  private static Optional<Path> directory(NodeSettings settings) {
    DataSettings data = settings.kernel().data();
    return data.isKept() ? Optional.of(Path.of(data.directory())) : Optional.empty();
  }

  /** Returns the registry of modules. */
  Configurators configurators() {
    return configurators;
  }

  /** Returns the settings that apply to all nodes. */
  SharedSettings shared() {
    return shared;
  }

  /** Returns the current settings. */
  NodeSettings now() {
    return start.withKernel(kernel.now());
  }

  /** Returns the current kernel settings. */
  KernelSettings kernel() {
    return kernel.now();
  }

  /**
   * Registers a listener for changes in one part of the kernel settings.
   *
   * @param part selects the part
   * @param changed receives the new kernel settings
   * @return an idempotent action that removes the listener
   */
  Runnable onChange(Function<KernelSettings, ?> part, Consumer<KernelSettings> changed) {
    return kernel.onChange((before, after) -> {
      if (!part.apply(after).equals(part.apply(before))) {
        changed.accept(after);
      }
    });
  }

  /**
   * Creates the handler of console commands on live settings.
   *
   * @param self supplies this node's current incarnation
   */
  ConsoleCommandHandler commandHandler(NodeDirectory nodes, LongSupplier self, NodeClient client) {
    return new ConsoleCommandHandler(
        start.name().value(), configurators, shared, new PeerSettingsQuery(nodes, self, client));
  }

  /** Starts the console in the data directory; empty if the node has none. Blocks briefly. */
  Optional<ConsoleServer> openConsole(ConsoleCommandHandler commandHandler) {
    return directory(start).map(each -> ConsoleServer.start(each, commandHandler::answer));
  }
}
