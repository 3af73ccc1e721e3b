package io.cusinart.childjvms.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.serialization.json.VersionedJson;
import io.cusinart.core.storage.datadir.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a program at its end, against which they are checked when they are fetched.
 * Immutable.
 *
 * @param files by their paths, as in a {@link ResultFile}
 */
record ResultManifest(Map<String, Entry> files) {

  /** The manifest of a program whose files are not checked. */
  static final ResultManifest NONE = new ResultManifest(Map.of());

  private static final Logger LOG = LoggerFactory.getLogger(ResultManifest.class);
  private static final String FILE = "results.json";
  private static final VersionedJson FORMAT = new VersionedJson(1);
  private static final int PART_BYTES = CodeFile.CHUNK_BYTES;

  /**
   * One file.
   *
   * @param checksums the CRC-32C of each part in which the file is fetched
   */
  record Entry(long size, long modifiedMillis, List<Long> checksums) {
    Entry {
      checksums = List.copyOf(checksums);
      if (checksums.size() != Math.ceilDiv(size, PART_BYTES)) {
        throw new IllegalArgumentException("the checksums of a file do not match its size");
      }
    }
  }

  ResultManifest {
    files = Map.copyOf(files);
  }

  /** Reads all files of a working directory. Blocks. */
  static ResultManifest of(WorkFiles work) throws IOException {
    var files = new HashMap<String, Entry>();
    byte[] buffer = new byte[PART_BYTES];
    for (WorkFiles.Entry each : work.list().stream().filter(WorkFiles.Entry::regular).toList()) {
      try (InputStream in = Files.newInputStream(each.path())) {
        var checksums = new ArrayList<Long>();
        long size = 0;
        for (int length = PART_BYTES; length == PART_BYTES; size += length) {
          length = in.readNBytes(buffer, 0, PART_BYTES);
          if (length > 0) {
            checksums.add(checksumOf(ByteBuffer.wrap(buffer, 0, length)));
          }
        }
        files.put(
            ResultFile.encode(work.directory(), each.path()),
            new Entry(size, each.modified().toMillis(), checksums));
      } catch (AccessDeniedException | NoSuchFileException _) {
        // Such a file cannot be fetched either.
      }
    }
    return new ResultManifest(files);
  }

  private static long checksumOf(ByteBuffer bytes) {
    var checksum = new CRC32C();
    checksum.update(bytes.duplicate());
    return checksum.getValue();
  }

  /** Reads the manifest in a program's directory, which may have none. Blocks. */
  static ResultManifest read(Path directory) {
    try {
      return FORMAT.read(directory.resolve(FILE), ResultManifest.class);
    } catch (NoSuchFileException _) {
      return NONE;
    } catch (IOException | RuntimeFailure.Invalid failed) {
      LOG.warn(
          "The checksums in [{}] cannot be read, so the program's files are fetched unchecked: {}",
          directory.resolve(FILE),
          failed.getMessage());
      return NONE;
    }
  }

  /** Stores this manifest durably, unless it is empty. Blocks. */
  void write(Path directory) {
    if (!files.isEmpty()) {
      new AtomicFile(directory.resolve(FILE)).replace(FORMAT.write(this).getBytes(UTF_8));
    }
  }

  /**
   * Returns the files to list. Those that are missing or cut short are listed as they were, and
   * last.
   */
  List<ResultFile> complete(List<ResultFile> found) {
    List<ResultFile> whole = found.stream().filter(each -> !isCutShort(each)).toList();
    var others = new HashMap<>(files);
    whole.forEach(each -> others.remove(each.path()));
    Stream<ResultFile> damaged =
        others.entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .map(each ->
                new ResultFile(
                    each.getKey(), each.getValue().size(), each.getValue().modifiedMillis()));
    return Stream.concat(whole.stream(), damaged).toList();
  }

  private boolean isCutShort(ResultFile file) {
    Entry recorded = files.get(file.path());
    return recorded != null && file.size() < recorded.size();
  }

  /** Returns how a part differs from what the program has left, as part of a sentence. */
  Optional<String> findDamage(ResultFile.Part part, long offset) {
    Entry recorded = files.get(part.file().path());
    long size = part.file().size();
    if (recorded == null) {
      return Optional.empty();
    }
    if (size < recorded.size()) {
      return Optional.of("it has %s of its %s bytes".formatted(size, recorded.size()));
    }
    // A process that has outlived the program may append to a file, which is no damage.
    return part.bytes().hasRemaining()
            && offset + part.bytes().remaining() <= recorded.size()
            && offset % PART_BYTES == 0
            && checksumOf(part.bytes()) != recorded.checksums().get((int) (offset / PART_BYTES))
        ? Optional.of("the part at byte %s does not match its checksum".formatted(offset))
        : Optional.empty();
  }
}
