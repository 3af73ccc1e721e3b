package io.cusinart.files;

import com.typesafe.config.Config;
import io.cusinart.core.internal.names.CheckpointStore;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.files.internal.directory.DirectoryClient;
import java.util.Optional;
import java.util.Set;

/**
 * The service {@code files}: this node's share of the file store, its port for S3 clients, and the
 * {@link ObjectStore} of its tasks. Thread-safe.
 */
public final class FilesPlugin implements NodePlugin, AutoCloseable {

  /** The file in a node's data directory that has the key pair, unless one is configured. */
  public static final String CREDENTIALS_FILE = "files-credentials";

  private final Optional<FilesSettings> preset;
  private volatile Optional<FileServer> server = Optional.empty();

  /** Creates the plugin with the settings of its node. */
  public FilesPlugin() {
    this.preset = Optional.empty();
  }

  /** Creates the plugin for one node, with settings of its own. */
  public FilesPlugin(FilesSettings settings) {
    this.preset = Optional.of(settings);
  }

  @Override
  public Optional<String> name() {
    return Optional.of(DirectoryClient.SERVICE);
  }

  @Override
  public int order() {
    return -150;
  }

  @Override
  public Set<Class<?>> provides() {
    return Set.of(ObjectStore.class, CheckpointStore.class);
  }

  @Override
  public void checkSettings(Config config) {
    var _ = FilesSettings.from(config);
  }

  @Override
  public void start(KernelServices node) {
    server =
        Optional.of(
            FileServer.start(node, preset.orElseGet(() -> FilesSettings.from(node.config()))));
  }

  @Override
  public void provideOnClient(KernelServices client) {
    var _ = ObjectStores.connect(client);
  }

  /** Stops the store on this node. The node does that itself when it is closed. */
  @Override
  public void close() {
    server.ifPresent(FileServer::close);
  }
}
