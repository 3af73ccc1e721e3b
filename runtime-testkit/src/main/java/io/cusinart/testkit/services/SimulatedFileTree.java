package io.cusinart.testkit.services;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A directory of large files on a simulated disk. A crash keeps what was forced; of the rest, it
 * keeps all, a prefix, or zeros. Not thread-safe.
 */
final class SimulatedFileTree extends MemoryDisk {

  private final SimulatedFiles disk;
  private final Map<String, byte[]> forced = new HashMap<>();
  private final Set<String> forcedNames = new HashSet<>();

  SimulatedFileTree(SimulatedFiles disk) {
    super(new AtomicLong(Long.MAX_VALUE));
    this.disk = disk;
  }

  private void requireWorking() throws IOException {
    if (disk.failure().isPresent()) {
      throw new IOException(disk.failure().get().getMessage());
    }
  }

  @Override
  public synchronized void write(String name, long position, ByteBuffer bytes) throws IOException {
    requireWorking();
    super.write(name, position, bytes);
  }

  @Override
  public void force(String name) throws IOException {
    if (!(disk.failure().orElse(null) instanceof RuntimeFailure.Unavailable)) {
      requireWorking(); // A full disk refuses the write, not the fsync.
    }
    forced.put(name, read(name));
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    super.rename(from, to);
    Optional.ofNullable(forced.remove(from)).ifPresent(content -> forced.put(to, content));
  }

  @Override
  public synchronized void delete(String name) {
    super.delete(name);
    forced.remove(name);
    forcedNames.remove(name);
  }

  @Override
  public void forceNames() {
    forcedNames.addAll(names());
  }

  @Override
  public long freeBytes() {
    return disk.failure().isPresent() ? 0 : super.freeBytes();
  }

  /** Loses a random part of what was not forced. */
  void crash(Random random) {
    try {
      for (String name : names()) {
        byte[] written = read(name);
        byte[] safe = forced.getOrDefault(name, new byte[0]);
        super.delete(name);
        if (forcedNames.contains(name) || random.nextBoolean()) {
          int length = random.nextInt(safe.length, Math.max(safe.length, written.length) + 1);
          super.write(
              name,
              0,
              ByteBuffer.wrap(Arrays.copyOf(random.nextBoolean() ? written : safe, length)));
        }
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }
}
