package io.cusinart.core.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The file {@code on-demand-services} in a data directory, with the name of one service on each
 * line. Does nothing on a node without a data directory. Not thread-safe.
 */
final class OnDemandFile {

  private final Optional<AtomicFile> file;

  OnDemandFile(Optional<Path> data) {
    this.file = data.map(directory -> new AtomicFile(directory.resolve("on-demand-services")));
  }

  /** Returns the recorded services. Blocks. */
  Set<String> read() {
    var names = new TreeSet<String>();
    if (file.isPresent()) {
      try {
        file.get().read().orElse("").lines().map(String::strip).forEach(names::add);
      } catch (IOException failed) {
        throw new RuntimeFailure.Invalid(
            "%s cannot be read (%s); delete it, and the other nodes report their services"
                .formatted(file.get().path(), failed));
      }
    }
    names.remove("");
    return names;
  }

  /**
   * Records a service durably. Blocks.
   *
   * @throws RuntimeFailure.Unavailable if the file cannot be written
   */
  void add(String service) {
    Set<String> names = read();
    if (file.isPresent() && names.add(service)) {
      try {
        file.get().replace((String.join("\n", names) + "\n").getBytes(UTF_8));
      } catch (UncheckedIOException failed) {
        throw new RuntimeFailure.Unavailable(
            "the service %s cannot start: %s".formatted(service, failed.getMessage()),
            Duration.ofSeconds(1));
      }
    }
  }
}
