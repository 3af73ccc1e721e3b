package io.cusinart.core.joining;

import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The seeds of a node that has been a member before. Stateless. */
public final class FormerMemberSeeds {

  private FormerMemberSeeds() {}

  /**
   * Makes a former member its own last seed, so that a majority can start again while its seeds
   * stay down. It asks the members that it remembers before it forms a cluster.
   */
  public static NodeSettings addTo(NodeSettings settings) {
    String directory = settings.kernel().data().directory();
    if (settings.seeds().isEmpty()
        || settings.port() == 0
        || directory.isBlank()
        || !Files.exists(Path.of(directory, "members"))) {
      return settings;
    }
    String own = new HostPort(settings.host(), settings.port()).toString();
    return settings.withSeeds(
        Stream.concat(settings.seeds().stream(), Stream.of(own)).distinct().toList());
  }
}
