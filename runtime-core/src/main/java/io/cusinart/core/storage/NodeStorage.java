package io.cusinart.core.storage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Storage;
import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.core.storage.datadir.DataDirectory;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.storage.datadir.ExclusiveLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The files of one service below the data directory of a node. The logs are in the directory {@code
 * logs}, which is created when the first one is opened. Thread-safe.
 */
public final class NodeStorage implements Storage, DiskAccess, AutoCloseable {

  private static final String LOGS = "logs";
  private static final String LOCK = "logs.lock";
  private static final int SEGMENT_BYTES = 8 * 1_024 * 1_024;

  private final Path directory;
  private final String service;
  private final String owner;
  private final Metrics metrics;
  private final Map<String, AtomicFile> files = new HashMap<>();
  private volatile @Nullable LogStore logs;
  private boolean closed;

  NodeStorage(DataDirectory data, String service, Metrics metrics) {
    this.directory = data.of(service);
    this.service = service;
    this.owner = data.owner();
    this.metrics = metrics;
  }

  /**
   * Creates the storage of a service. It must be closed before the data directory is.
   *
   * @param service name of the service: lower-case letters, digits and hyphens
   */
  public static NodeStorage of(DataDirectory data, String service) {
    return new NodeStorage(data, service, Metrics.NONE);
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public void replace(String file, byte[] content) {
    AtomicFile replaced;
    synchronized (files) {
      replaced = files.computeIfAbsent(file, name -> new AtomicFile(pathOf(name)));
    }
    synchronized (replaced) {
      replaced.replace(content);
    }
  }

  private Path pathOf(String file) {
    if (!file.matches("[A-Za-z0-9_][A-Za-z0-9._-]*") || file.startsWith(LOGS)) {
      throw new IllegalArgumentException(
          "the name of a file must consist of letters, digits and ._- and not begin with . or logs, but is [%s]"
              .formatted(file));
    }
    return directory.resolve(file);
  }

  @Override
  public Optional<byte[]> read(String file) {
    Path path = pathOf(file);
    try {
      return Optional.of(Files.readAllBytes(path));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException failed) {
      throw unusable(path, failed);
    }
  }

  private UncheckedIOException unusable(Path path, IOException failed) {
    return new UncheckedIOException(
        "%s cannot be used: %s".formatted(path, DiskFailure.of(failed, directory).text()), failed);
  }

  @Override
  public AppendLog log(String name) {
    return store().open(name);
  }

  @Override
  public Set<String> logs() {
    return store().names();
  }

  @Override
  public Disk disk(String name) {
    return new FileTree(pathOf(name));
  }

  /** Returns the reason why the logs cannot be written now, if there is one. Never blocks. */
  Optional<String> problem() {
    LogStore opened = logs;
    return opened == null ? Optional.empty() : opened.problem();
  }

  private synchronized LogStore store() {
    if (closed) {
      throw new IllegalStateException("the storage of [%s] is closed".formatted(service));
    }
    LogStore opened = logs;
    if (opened == null) {
      opened = openStore();
      logs = opened;
    }
    return opened;
  }

  private LogStore openStore() {
    try {
      LogJournal journal = openJournal();
      var writer = new LogWriter(journal, service, metrics);
      var store = new LogStore(journal, writer);
      writer.start();
      return store;
    } catch (IOException failed) {
      throw unusable(directory.resolve(LOGS), failed);
    }
  }

  private LogJournal openJournal() throws IOException {
    ExclusiveLock lock =
        ExclusiveLock.tryLock(directory.resolve(LOCK))
            .orElseThrow(() ->
                new RuntimeFailure.Invalid(
                    "the logs in %s are in use by a node that runs; stop that one"
                        .formatted(directory)));
    Disk disk = DiskDirectory.open(directory.resolve(LOGS), lock);
    try {
      return LogJournal.open(
          disk, new LogJournal.Settings(owner, SEGMENT_BYTES, InstantSource.system()));
    } catch (IOException | RuntimeException unusable) {
      disk.close();
      throw unusable;
    }
  }

  /** Makes pending operations on the logs durable and releases the files. Blocks. */
  @Override
  public synchronized void close() {
    closed = true;
    LogStore opened = logs;
    if (opened != null) {
      opened.close();
    }
  }
}
