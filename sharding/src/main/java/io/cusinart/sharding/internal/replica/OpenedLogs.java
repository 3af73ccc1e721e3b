package io.cusinart.sharding.internal.replica;

import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.Storage;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A storage that remembers the logs opened through it, so that a replica that fails to open can
 * release them for the next attempt. Thread-safe.
 */
final class OpenedLogs implements Storage {

  private final Storage storage;
  private final List<AppendLog> opened = new CopyOnWriteArrayList<>();

  OpenedLogs(Storage storage) {
    this.storage = storage;
  }

  void closeAll() {
    opened.forEach(AppendLog::close);
  }

  @Override
  public AppendLog log(String name) {
    AppendLog log = storage.log(name);
    opened.add(log);
    return log;
  }

  @Override
  public Set<String> logs() {
    return storage.logs();
  }

  @Override
  public Path directory() {
    return storage.directory();
  }

  @Override
  public void replace(String file, byte[] content) {
    storage.replace(file, content);
  }

  @Override
  public Optional<byte[]> read(String file) {
    return storage.read(file);
  }
}
