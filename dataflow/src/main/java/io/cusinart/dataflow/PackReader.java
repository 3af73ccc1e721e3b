package io.cusinart.dataflow;

import io.cusinart.api.JobOptions;
import io.cusinart.api.Parts;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads the sources of one of the {@link SourcePacks} or {@link CachePacks} in order. A second
 * thread watches the progress. If that is slow, it <i>spreads</i> the unread sources over the
 * cluster as nested tasks. Either way each source is read once, and the entries are the same. Used
 * once.
 */
final class PackReader {

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** Several times the cost of a nested task, so that quicker sources gain too little from one. */
  private static final long NANOS_PER_SOURCE = 2_000_000;

  /** Likewise for an element, which a nested task may have to store and the pack to fetch. */
  private static final long NANOS_PER_ELEMENT = 50_000;

  /** Computes a source on the calling thread. */
  interface Opener {
    /** Returns the entries, and reports each element before it may be combined with others. */
    Stream<?> open(Partition source, Runnable onElement);
  }

  /**
   * Divides the steps of a stage into those for each source and those for the whole pack.
   *
   * @param timeout the time for which one source may be read
   */
  record Boundary(Duration timeout) implements PartitionFunction<Object, Stream<Object>> {
    @Override
    public Stream<Object> apply(int index, Stream<Object> entries, TaskContext task) {
      return entries;
    }
  }

  private final List<Partition> sources;
  private final Opener opener;
  private final Stage<Parts<Object>> nested;
  private final Duration timeout;
  private final TaskContext task;

  /** The time that the progress so far justifies. Only the reading thread writes it. */
  private final AtomicLong earnedNanos = new AtomicLong();

  private long passedEntries;

  // Guarded by this object.
  private int opened;
  private long openedNanos = System.nanoTime();
  private Optional<StoredPartitions> spread = Optional.empty();
  private boolean ended;
  private boolean timedOut;

  /**
   * Creates a reader.
   *
   * @param nested stores the same entries as one part; its functions must not have been used
   */
  PackReader(
      List<Partition> sources,
      Opener opener,
      Stage<Parts<Object>> nested,
      Duration timeout,
      TaskContext task) {
    this.sources = sources;
    this.opener = opener;
    this.nested = nested;
    this.timeout = timeout;
    this.task = task;
  }

  /** Returns the entries of all sources. An iterator of the stream would buffer all of them. */
  Stream<Object> entries() {
    return Stream.of(this).mapMulti(PackReader::readAll);
  }

  private void readAll(Consumer<Object> next) {
    Thread reader = Thread.currentThread();
    Thread.ofVirtual().name("dataset-pack").start(() -> watch(reader));
    try {
      readHere(next);
      findSpread().ifPresent(rest -> passOn(rest.drain(), next));
    } finally {
      findSpread().ifPresent(StoredPartitions::close);
    }
  }

  private void readHere(Consumer<Object> next) {
    try {
      for (Optional<Partition> each = takeSource(); each.isPresent(); each = takeSource()) {
        long before = passedEntries;
        passOn(opener.open(each.get(), () -> earn(NANOS_PER_ELEMENT)), next);
        earn(NANOS_PER_SOURCE);
        onSourceRead(passedEntries - before);
      }
    } finally {
      // A timeout replaces the exception that its interrupt has caused.
      endWatch();
    }
  }

  private void passOn(Stream<?> entries, Consumer<Object> next) {
    try (entries) {
      entries.forEachOrdered(each -> {
        passedEntries++;
        next.accept(each);
      });
    }
  }

  private void earn(long nanos) {
    earnedNanos.setOpaque(earnedNanos.getPlain() + nanos);
  }

  private synchronized Optional<Partition> takeSource() {
    if (timedOut || spread.isPresent() || opened == sources.size()) {
      return Optional.empty();
    }
    openedNanos = System.nanoTime();
    return Optional.of(sources.get(opened++));
  }

  /** A large source never looks slow, but those like it are cheap to spread if it has shrunk. */
  private synchronized void onSourceRead(long entries) {
    if (System.nanoTime() - openedNanos > INTERVAL.toNanos() + entries * NANOS_PER_ELEMENT) {
      spreadUnread();
    }
  }

  private synchronized Optional<StoredPartitions> findSpread() {
    return spread;
  }

  private synchronized void endWatch() {
    ended = true;
    notifyAll();
    if (timedOut) {
      var _ = Thread.interrupted();
      throw new RuntimeFailure.Invalid(
          "%s has not been processed within %s s; raise the timeout with withJobOptions"
              .formatted(InputPosition.nameSource(sources.get(opened - 1)), timeout.toSeconds()));
    }
  }

  private synchronized void watch(Thread reader) {
    try {
      while (!ended && !timedOut) {
        long before = earnedNanos.getOpaque();
        wait(INTERVAL.toMillis());
        if (!ended && opened > 0) {
          check(reader, earnedNanos.getOpaque() - before);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void check(Thread reader, long progressNanos) {
    if (System.nanoTime() - openedNanos > timeout.toNanos()) {
      timedOut = true;
      reader.interrupt();
    } else if (progressNanos < INTERVAL.toNanos()) {
      spreadUnread();
    }
  }

  private void spreadUnread() {
    if (spread.isPresent() || opened == sources.size()) {
      return;
    }
    List<Partition> unread = List.copyOf(sources.subList(opened, sources.size()));
    try {
      var results = task.engine().mapShared(nested, unread, JobOptions.DEFAULT);
      spread = Optional.of(new StoredPartitions(results));
    } catch (RuntimeFailure | CancellationException _) {
      // The task cannot submit others, and so reads the sources itself.
    }
  }
}
