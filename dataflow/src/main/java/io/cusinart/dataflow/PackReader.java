package io.cusinart.dataflow;

import io.cusinart.api.JobOptions;
import io.cusinart.api.Parts;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import java.time.Duration;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads the sources of one of the {@link SourcePacks} or {@link CachePacks} in order. A second
 * thread watches the progress. If that is slow, it <i>spreads</i> the next sources over the cluster
 * as nested tasks. Either way each source is read once, and the entries are the same. Used once.
 */
final class PackReader {

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** Several times the cost of a nested task, so that quicker sources gain too little from one. */
  private static final long NANOS_PER_SOURCE = 2_000_000;

  /** Likewise for an element, which a nested task may have to store and the pack to fetch. */
  private static final long NANOS_PER_ELEMENT = 50_000;

  /** Keeps spreading cheap if the cause was a pause of the worker, and not a slow source. */
  private static final int MAX_SPREAD_SOURCES = 32;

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

  /**
   * Copies the values that may change. Those of a nested task have other objects in common than
   * those that were read here, and a pack that is computed again must store the same bytes.
   */
  record Copying() implements PartitionFunction<Map.Entry<?, ?>, Stream<Map.Entry<?, ?>>> {
    @Override
    public Stream<Map.Entry<?, ?>> apply(
        int index, Stream<Map.Entry<?, ?>> entries, TaskContext task) {
      var snapshots = new Snapshots(task);
      return entries.map(
          each -> new SimpleImmutableEntry<>(each.getKey(), snapshots.of(each.getValue())));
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
  private int started;
  private Optional<Partition> current = Optional.empty();
  private long currentSinceNanos;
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
      for (Optional<Partition> each = startSource(); each.isPresent(); each = startSource()) {
        readHere(each.get(), next);
        findSpread().ifPresent(later -> passOn(later.drain(), next));
      }
    } finally {
      endWatch();
      findSpread().ifPresent(StoredPartitions::close);
    }
  }

  private void readHere(Partition source, Consumer<Object> next) {
    try {
      long before = passedEntries;
      passOn(opener.open(source, () -> earn(NANOS_PER_ELEMENT)), next);
      earn(NANOS_PER_SOURCE);
      onSourceRead(passedEntries - before);
    } finally {
      // A timeout replaces the exception that its interrupt has caused.
      endSource(source);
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

  private synchronized Optional<Partition> startSource() {
    spread = Optional.empty();
    current = started < sources.size() ? Optional.of(sources.get(started++)) : Optional.empty();
    currentSinceNanos = System.nanoTime();
    return current;
  }

  /** A large source never looks slow, but those like it are cheap to spread if it has shrunk. */
  private synchronized void onSourceRead(long entries) {
    if (System.nanoTime() - currentSinceNanos > INTERVAL.toNanos() + entries * NANOS_PER_ELEMENT) {
      spreadNext();
    }
  }

  private synchronized void endSource(Partition source) {
    current = Optional.empty();
    if (timedOut) {
      var _ = Thread.interrupted();
      throw new RuntimeFailure.Invalid(
          "%s has not been processed within %s s; raise the timeout with withJobOptions"
              .formatted(InputPosition.nameSource(source), timeout.toSeconds()));
    }
  }

  private synchronized Optional<StoredPartitions> findSpread() {
    return spread;
  }

  private synchronized void endWatch() {
    ended = true;
    notifyAll();
  }

  private synchronized void watch(Thread reader) {
    try {
      while (!ended && !timedOut) {
        long before = earnedNanos.getOpaque();
        wait(INTERVAL.toMillis());
        if (current.isPresent()) {
          check(reader, earnedNanos.getOpaque() - before);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void check(Thread reader, long progressNanos) {
    if (System.nanoTime() - currentSinceNanos > timeout.toNanos()) {
      timedOut = true;
      reader.interrupt();
    } else if (progressNanos < INTERVAL.toNanos()) {
      spreadNext();
    }
  }

  private void spreadNext() {
    int end = Math.min(started + MAX_SPREAD_SOURCES, sources.size());
    if (spread.isPresent() || started == end) {
      return;
    }
    try {
      var results =
          task.engine().mapShared(nested, sources.subList(started, end), JobOptions.DEFAULT);
      spread = Optional.of(new StoredPartitions(results));
      started = end;
    } catch (RuntimeFailure | CancellationException _) {
      // The task cannot submit others, and so reads the sources itself.
    }
  }
}
