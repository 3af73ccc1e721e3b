package io.cusinart.core.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/** Files in the heap, for nodes without a data directory and for simulations. Thread-safe. */
public class MemoryDisk implements Disk {

  private static final int BLOCK_BYTES = 16 * 1_024;

  private static final class Content {
    final List<byte[]> blocks = new ArrayList<>();
    long length;
  }

  private final Map<String, Content> files = new TreeMap<>();
  private final AtomicLong freeBytes;

  /**
   * Creates an empty disk.
   *
   * @param freeBytes the space that is left, which several disks may share; it may become negative,
   *     since writes do not fail
   */
  public MemoryDisk(AtomicLong freeBytes) {
    this.freeBytes = freeBytes;
  }

  @Override
  public synchronized Set<String> names() {
    return new TreeSet<>(files.keySet());
  }

  private Content find(String name) throws NoSuchFileException {
    Content content = files.get(name);
    if (content == null) {
      throw new NoSuchFileException(name);
    }
    return content;
  }

  @Override
  public synchronized long length(String name) {
    Content content = files.get(name);
    return content == null ? 0 : content.length;
  }

  @Override
  public synchronized byte[] read(String name) throws IOException {
    byte[] bytes = new byte[Math.toIntExact(find(name).length)];
    read(name, 0, ByteBuffer.wrap(bytes));
    return bytes;
  }

  @Override
  public synchronized void read(String name, long position, ByteBuffer target) throws IOException {
    Content content = find(name);
    for (long at = position; target.hasRemaining() && at < content.length; ) {
      int offset = (int) (at % BLOCK_BYTES);
      int count =
          (int) Math.min(Math.min(BLOCK_BYTES - offset, target.remaining()), content.length - at);
      target.put(content.blocks.get((int) (at / BLOCK_BYTES)), offset, count);
      at += count;
    }
  }

  @Override
  public synchronized void write(String name, long position, ByteBuffer bytes) throws IOException {
    Content content = files.computeIfAbsent(name, _ -> new Content());
    content.length = Math.max(content.length, position + bytes.remaining());
    while ((long) content.blocks.size() * BLOCK_BYTES < content.length) {
      content.blocks.add(new byte[BLOCK_BYTES]);
      freeBytes.addAndGet(-BLOCK_BYTES);
    }
    ByteBuffer left = bytes.duplicate();
    for (long at = position; left.hasRemaining(); ) {
      int offset = (int) (at % BLOCK_BYTES);
      int count = Math.min(BLOCK_BYTES - offset, left.remaining());
      left.get(content.blocks.get((int) (at / BLOCK_BYTES)), offset, count);
      at += count;
    }
  }

  @Override
  public void force(String name) throws IOException {}

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    Content content = find(from);
    delete(to);
    files.put(to, content);
    files.remove(from);
  }

  @Override
  public synchronized void delete(String name) {
    Content content = files.remove(name);
    if (content != null) {
      freeBytes.addAndGet((long) content.blocks.size() * BLOCK_BYTES);
    }
  }

  @Override
  public void forceNames() throws IOException {}

  /** Drops the files, since there is no other place for them. */
  @Override
  public synchronized void setAside(String label) {
    names().forEach(this::delete);
  }

  @Override
  public long freeBytes() {
    return freeBytes.get();
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return "memory";
  }
}
