package io.cusinart.files.internal.chunks;

import com.typesafe.config.Config;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The free bytes that the commit log needs in the same data directory; 0 while the node has none.
 * The log may start later than the file store, so each call looks for its directory. Thread-safe.
 */
public final class LogReserve implements LongSupplier {

  private static final String SETTING = "cusinart.log-service.min-free-space";
  private static final String SERVICE = "log";

  private final long bytes;
  private final Optional<Path> directory;

  /** Creates the reserve of a node, given the directory of its file store if it has one. */
  public LogReserve(Config config, Optional<Path> storage) {
    this.bytes = config.hasPath(SETTING) ? config.getBytes(SETTING) : 0;
    this.directory = storage.map(each -> each.resolveSibling(SERVICE));
  }

  @Override
  public long getAsLong() {
    return directory.filter(Files::isDirectory).isPresent() ? bytes : 0;
  }
}
