package io.cusinart.files.internal.objects;

import io.cusinart.core.services.Registration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The writers of a task, an actor or a program that have neither committed nor discarded. It refers
 * to no buffer, so an abandoned writer is garbage. Those before the latest are only counted, and
 * their chunks expire with their lease. Thread-safe.
 */
final class UncommittedWrites {

  static final int MAX_WRITES = 1_000;

  /** The part of a writer that is kept. */
  static final class Write {

    private final String name;
    private final Registration chunks;
    private volatile boolean released;

    /** True if another write has committed the object since this one got its last bytes. */
    private volatile boolean superseded;

    /** The counter that stands for this write, once it is not among the latest. */
    private @Nullable AtomicInteger countedIn;

    /** Creates a write to {@code BUCKET/KEY}, whose chunks the registration releases. */
    Write(String name, Registration chunks) {
      this.name = name;
      this.chunks = chunks;
    }

    String name() {
      return name;
    }

    void onBytes() {
      superseded = false;
    }

    boolean isReleased() {
      return released;
    }
  }

  private final SequencedSet<Write> writes = new LinkedHashSet<>();
  private AtomicInteger earlier = new AtomicInteger();

  synchronized void add(Write write) {
    writes.add(write);
    if (writes.size() > MAX_WRITES) {
      Write oldest = writes.removeFirst();
      if (!oldest.superseded) {
        oldest.countedIn = earlier;
        earlier.incrementAndGet();
      }
    }
  }

  /** Removes a write, and returns whether it was here. */
  synchronized boolean remove(Write write) {
    AtomicInteger counter = write.countedIn;
    if (counter == null) {
      return writes.remove(write);
    }
    write.countedIn = null;
    counter.decrementAndGet();
    return true;
  }

  /** Excuses the other writes to the same object, which the program has given up for this one. */
  synchronized void onCommitted(Write write) {
    writes.stream()
        .filter(each -> each.name.equals(write.name))
        .forEach(each -> each.superseded = true);
  }

  /** Releases the chunks of all writes, and returns the message for the objects that are lost. */
  Optional<String> abandon() {
    List<Write> all;
    int unnamed;
    synchronized (this) {
      all = List.copyOf(writes);
      unnamed = earlier.get();
      writes.clear();
      earlier = new AtomicInteger();
    }
    for (Write each : all) {
      each.released = true;
      each.chunks.close();
    }
    List<String> lost = all.stream().filter(each -> !each.superseded).map(Write::name).toList();
    int count = lost.size() + unnamed;
    return count == 0 ? Optional.empty() : Optional.of(describe(lost, count));
  }

  private static String describe(List<String> names, int count) {
    return "%s was neither committed nor discarded%s, so it is not stored; end each ObjectWriter with commit() or discard(), or use ObjectStore.write(bucket, key, out -> ...)"
        .formatted(
            names.isEmpty() ? "an object" : "the object [" + names.getFirst() + "]",
            count > 1 ? " (like " + (count - 1) + " more)" : "");
  }
}
