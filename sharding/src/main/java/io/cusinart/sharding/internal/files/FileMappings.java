package io.cusinart.sharding.internal.files;

import io.cusinart.core.storage.Disk;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The memory mappings of the files that were read last. A mapping is only used under the lock, so
 * that it can be closed at once. Thread-safe.
 */
final class FileMappings {

  private static final int MAX_MAPPINGS = 64;

  private record Mapping(Arena arena, MemorySegment bytes) {}

  private final Disk disk;
  private final SequencedMap<String, Mapping> mappings = new LinkedHashMap<>();
  private boolean closed;

  FileMappings(Disk disk) {
    this.disk = disk;
  }

  /** Fills a buffer. Returns false, with the buffer unchanged, if the file must be read instead. */
  synchronized boolean read(String file, long position, ByteBuffer target) {
    if (closed) {
      return false;
    }
    try {
      MemorySegment bytes = open(file).bytes;
      if (position + target.remaining() <= bytes.byteSize()) {
        MemorySegment.copy(bytes, position, MemorySegment.ofBuffer(target), 0, target.remaining());
        target.position(target.limit());
        return true;
      }
    } catch (IOException | InternalError _) {
      // An InternalError is how the JVM reports a file that was truncated under its mapping.
    }
    drop(file);
    return false;
  }

  @SuppressWarnings("MustBeClosedChecker") // The arena is closed when its mapping is dropped.
  private Mapping open(String file) throws IOException {
    Mapping mapping = mappings.get(file);
    if (mapping == null) {
      Arena arena = Arena.ofShared();
      try {
        mapping = new Mapping(arena, disk.map(file, arena));
      } catch (IOException unreadable) {
        arena.close();
        throw unreadable;
      }
    }
    mappings.putLast(file, mapping);
    if (mappings.size() > MAX_MAPPINGS) {
      drop(mappings.firstEntry().getKey());
    }
    return mapping;
  }

  synchronized void drop(String file) {
    Mapping mapping = mappings.remove(file);
    if (mapping != null) {
      mapping.arena.close();
    }
  }

  synchronized void close() {
    closed = true;
    List.copyOf(mappings.keySet()).forEach(this::drop);
  }
}
