package io.cusinart.sharding.internal.files;

import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The files of a replica as its state machine sees them, and their queued writes. Thread-safe. */
final class FileTable {

  private static final int MAX_WRITE_BYTES = 1 << 20;

  /** Consecutive queued writes to one file. */
  record Write(QueuedFile file, long position, List<ByteBuffer> parts) {}

  /**
   * The files at the start of a snapshot.
   *
   * @param changed the files that must be forced before the snapshot
   * @param deleted the files that may be unlinked after it
   */
  record Changes(FileManifest manifest, Set<String> changed, Set<String> deleted) {}

  private final NavigableMap<String, QueuedFile> files = new TreeMap<>();

  /** Deleted files that the latest durable snapshot may name, so that others may copy them. */
  private final Map<String, QueuedFile> deleted = new HashMap<>();

  /** In the order of their writes; also files from before a restore, which a snapshot may need. */
  private final SequencedSet<QueuedFile> unwritten = new LinkedHashSet<>();

  private final Set<String> unforced = new TreeSet<>();
  private volatile long queuedBytes;
  private volatile long appendedBytes;

  synchronized void append(String name, ByteBuffer bytes) {
    if (deleted.containsKey(name)) {
      throw new IllegalArgumentException("[%s] was deleted; use another name".formatted(name));
    }
    QueuedFile file =
        files.computeIfAbsent(
            name, _ -> new QueuedFile(new FileManifest.Entry(QueuedFile.checkName(name), 0, 0)));
    queuedBytes += file.append(bytes);
    appendedBytes += bytes.remaining();
    unwritten.add(file);
    unforced.add(name);
  }

  synchronized void delete(String name) {
    QueuedFile file = files.remove(name);
    if (file != null) {
      deleted.put(name, file);
      unforced.remove(name);
    }
  }

  synchronized long length(String name) {
    QueuedFile file = files.get(name);
    return file == null ? 0 : file.length();
  }

  synchronized Optional<FileManifest.Entry> entryOf(String name) {
    return Optional.ofNullable(files.get(name)).map(QueuedFile::entry);
  }

  synchronized List<String> names() {
    return List.copyOf(files.keySet());
  }

  /** Returns whether a file must stay on the disk. */
  synchronized boolean keeps(String name) {
    return files.containsKey(name) || deleted.containsKey(name);
  }

  synchronized boolean hasDeleted() {
    return !deleted.isEmpty();
  }

  synchronized boolean hasUnforced() {
    return !unforced.isEmpty();
  }

  long queuedBytes() {
    return queuedBytes;
  }

  /** Returns the number of bytes that were ever appended. */
  long appendedBytes() {
    return appendedBytes;
  }

  /** See {@link QueuedFile#copyQueued}. */
  synchronized int copyQueued(String name, long position, ByteBuffer target)
      throws NoSuchFileException {
    QueuedFile file = files.getOrDefault(name, deleted.get(name));
    if (file == null || position < 0 || position + target.remaining() > file.length()) {
      throw new NoSuchFileException(name);
    }
    return file.copyQueued(position, target);
  }

  /** Returns the files that have queued writes now. */
  synchronized List<QueuedFile> unwritten() {
    return List.copyOf(unwritten);
  }

  synchronized long lengthOf(QueuedFile file) {
    return file.length();
  }

  /** Returns the next write to a file; empty once it is written up to a length. */
  synchronized Optional<Write> nextWrite(QueuedFile file, long length) {
    return (file.writtenLength() >= length && file.length() > length) || !unwritten.contains(file)
        ? Optional.empty()
        : Optional.of(new Write(file, file.writtenLength(), file.peek(MAX_WRITE_BYTES)));
  }

  synchronized void onWritten(Write write) {
    queuedBytes -= write.file.onWritten(write.parts.size());
    if (write.file.peek(0).isEmpty()) {
      unwritten.remove(write.file);
    }
  }

  synchronized Changes takeChanges() {
    var manifest = new FileManifest(files.values().stream().map(QueuedFile::entry).toList());
    var changes = new Changes(manifest, new TreeSet<>(unforced), Set.copyOf(deleted.keySet()));
    unforced.clear();
    return changes;
  }

  /** Leaves the files of a snapshot that has failed to the next one. */
  synchronized void putBack(Changes changes) {
    changes.changed.stream().filter(files::containsKey).forEach(unforced::add);
  }

  /** Lets these deleted files be unlinked. */
  synchronized void forget(Predicate<String> names) {
    deleted.keySet().removeIf(names);
  }

  synchronized void restore(FileManifest manifest) {
    files.clear();
    deleted.clear();
    unforced.clear();
    manifest.entries().forEach(each -> files.put(each.name(), new QueuedFile(each)));
  }
}
