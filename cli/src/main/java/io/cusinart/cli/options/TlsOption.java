package io.cusinart.cli.options;

import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The option {@code --tls DIR}: the certificate that a command uses to connect to nodes. Without
 * it, the configured one is used.
 */
public final class TlsOption {

  @Option(
      names = "--tls",
      paramLabel = "DIR",
      description =
          "A directory made by `cusinart ca issue`, whose certificate is used for encrypted"
              + " connections. Default: cusinart.tls.")
  private @Nullable Path directory;

  public @Nullable Path directory() {
    return directory;
  }

  public NodeSettings applyTo(NodeSettings settings) {
    return directory == null ? settings : settings.withTls(directory.toString());
  }
}
