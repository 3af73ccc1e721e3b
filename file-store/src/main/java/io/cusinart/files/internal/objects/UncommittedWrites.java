package io.cusinart.files.internal.objects;

import io.cusinart.core.services.Registration;
import io.cusinart.files.internal.text.InputWarning;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * The latest writers of an attempt or a program that may still commit. It refers to no buffer, so
 * an abandoned writer is garbage. The chunks of one that it forgets expire with their lease.
 * Thread-safe.
 */
final class UncommittedWrites implements Registration {

  static final int MAX_WRITES = 1_000;

  /** The part of a writer that is kept. */
  static final class Write {

    private final String name;
    private final Registration chunks;
    private volatile long bytes;
    private volatile boolean released;

    /** True if the lack of a commit is no mistake, or has been reported. */
    private boolean excused;

    /** Creates a write to {@code BUCKET/KEY}, whose chunks the registration releases. */
    Write(String name, Registration chunks) {
      this.name = name;
      this.chunks = chunks;
    }

    String name() {
      return name;
    }

    void setBytes(long total) {
      bytes = total;
    }

    boolean isReleased() {
      return released;
    }
  }

  private final SequencedSet<Write> writes = new LinkedHashSet<>();

  synchronized void add(Write write) {
    writes.add(write);
    if (writes.size() > MAX_WRITES) {
      writes.removeFirst();
    }
  }

  synchronized void remove(Write write) {
    writes.remove(write);
  }

  /** Excuses the other writes to the same object, which the task has given up for this one. */
  synchronized void onCommitted(Write write) {
    writes.forEach(each -> each.excused |= each.name.equals(write.name));
  }

  /** Returns the warning for a task that ends now, and excuses its writes for later tasks. */
  synchronized Optional<InputWarning> takeWarning() {
    Optional<Write> lost =
        writes.stream().filter(each -> each.bytes > 0 && !each.excused).findFirst();
    writes.forEach(each -> each.excused = true);
    return lost.map(UncommittedWrites::warningOf);
  }

  private static InputWarning warningOf(Write lost) {
    return new InputWarning(
        "uncommitted",
        "A task has completed without committing %s bytes for [%s], so they are not stored; use ObjectStore.write(bucket, key, out -> ...), or end the ObjectWriter with commit() or discard()"
            .formatted(lost.bytes, lost.name));
  }

  /** Releases the chunks of all writes. */
  @Override
  public void close() {
    for (Write each : takeAll()) {
      each.released = true;
      each.chunks.close();
    }
  }

  private synchronized List<Write> takeAll() {
    List<Write> all = List.copyOf(writes);
    writes.clear();
    return all;
  }
}
