package io.cusinart.childjvms.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.json.VersionedJson;
import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory with one JSON file for each program, which only the worker's user can read.
 * Stateless; methods block.
 */
record HolderFiles<T>(Path directory, Class<T> type) {

  private static final Logger LOG = LoggerFactory.getLogger(HolderFiles.class);
  private static final String SUFFIX = ".json";
  private static final VersionedJson FORMAT = new VersionedJson(1);

  /** Reads all files, and deletes the incomplete ones that a crash has left. */
  Map<ProgramName, T> recover() {
    var values = new HashMap<ProgramName, T>();
    for (Path file : DriverDisk.list(directory)) {
      String name = requireNonNull(file.getFileName()).toString();
      if (!name.endsWith(SUFFIX)) {
        TemporaryDirectory.delete(file);
        continue;
      }
      try {
        values.put(
            ProgramName.parse(name.substring(0, name.length() - SUFFIX.length())),
            FORMAT.read(file, type));
      } catch (RuntimeFailure.Invalid laterVersion) {
        LOG.warn("This worker does not restart a program: {}", laterVersion.getMessage());
      } catch (IOException | IllegalArgumentException _) {
        // The reason is not logged, because it may quote a secret.
        LOG.warn("The file [{}] cannot be read, so this worker does not restart its program", file);
      }
    }
    return values;
  }

  /** Replaces a file atomically and durably. */
  void write(ProgramName name, T value) {
    try {
      DriverDisk.createDirectories(directory);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    new AtomicFile(directory.resolve(name + SUFFIX)).replace(FORMAT.write(value).getBytes(UTF_8));
  }

  void delete(ProgramName name) {
    TemporaryDirectory.delete(directory.resolve(name + SUFFIX));
  }
}
