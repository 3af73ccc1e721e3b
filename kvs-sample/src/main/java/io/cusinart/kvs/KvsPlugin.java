package io.cusinart.kvs;

import com.typesafe.config.Config;
import io.cusinart.core.console.AtomicSettings;
import io.cusinart.core.console.Configurators;
import io.cusinart.core.console.LiveSetting;
import io.cusinart.core.console.RecordConfigurator;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The service {@code kvs}: a {@link KvsServer} for Redis clients, which also provides its {@link
 * KvsClient} to tasks and programs. Thread-safe.
 */
public final class KvsPlugin implements NodePlugin, AutoCloseable {

  private final Optional<KvsSettings> preset;
  private volatile Optional<KvsServer> server = Optional.empty();

  /** Creates the plugin with the settings of its node. */
  public KvsPlugin() {
    this.preset = Optional.empty();
  }

  /**
   * Creates the plugin of a dedicated server. As with {@link KvsServer#start}, its store also
   * answers the {@code Target.ownerOf} that names no service.
   */
  public KvsPlugin(KvsSettings settings) {
    this.preset = Optional.of(settings);
  }

  @Override
  public Optional<String> name() {
    return Optional.of(KvsServer.NAME);
  }

  @Override
  public int order() {
    return -200;
  }

  @Override
  public Set<Class<?>> provides() {
    return Set.of(KvsClient.class);
  }

  @Override
  public void checkSettings(Config config) {
    var _ = KvsSettings.from(config);
  }

  @Override
  public void start(KernelServices node) {
    KvsSettings settings = preset.orElseGet(() -> KvsSettings.from(node.config()));
    KvsServer started =
        preset.isPresent() ? KvsServer.start(node, settings) : KvsServer.startNamed(node, settings);
    server = Optional.of(started);
    node.publishAddress(KvsServer.NAME, started.address());
    var limit = new AtomicSettings<>(settings.connections().most());
    var _ = limit.onChange((_, next) -> started.setMaxConnections(next));
    LiveSetting<Integer> key =
        LiveSetting.<Integer>whole(
                "MaxConnections", "open connections of Redis clients", 1, 1_000_000)
            .in(value -> value, (_, next) -> next);
    node.findService(Configurators.class)
        .ifPresent(live -> live.register(new RecordConfigurator<>("Kvs", limit, List.of(key))));
  }

  @Override
  public void provideOnClient(KernelServices client) {
    var _ = client.provide(KvsClient.class, StoreConnection.openShared(client));
  }

  /** Stops the store before its node drains, so that a restart moves no replicas. */
  @Override
  public void close() {
    server.ifPresent(KvsServer::close);
  }
}
