package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.support.exit.ExitError;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The values that the {@link PerWorker} handles of some programs have created. A value is closed
 * when the last program that has used it ends. Thread-safe.
 */
public final class WorkerValues implements AutoCloseable {

  static final int MAX_VALUES = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(WorkerValues.class);

  private record Created(Object value, AutoCloseable closer, long sequence) {}

  private static final class Slot {
    final Set<Long> programs = ConcurrentHashMap.newKeySet();
    final ReentrantLock lock = new ReentrantLock();
    volatile @Nullable Created created;
    volatile boolean closed;

    long sequence() {
      Created now = created;
      return now == null ? Long.MAX_VALUE : now.sequence();
    }
  }

  private final Map<UUID, Slot> slots = new ConcurrentHashMap<>();
  private final AtomicLong sequence = new AtomicLong();

  /** Creates an empty set of values. */
  public WorkerValues() {}

  /** Returns the view through which the tasks of a program get their values. */
  public PerWorker.Store storeOf(long program) {
    return new PerWorker.Store() {
      @Override
      @SuppressWarnings("unchecked") // All handles with one id have the same factory.
      public <T> T get(UUID id, PerWorker.Factory<T> factory, PerWorker.Closer<? super T> closer) {
        Slot slot = slotOf(id, program);
        Created created = slot.created;
        return (T) (created == null ? awaitOrCreate(slot, factory, closer) : created).value();
      }
    };
  }

  private Slot slotOf(UUID id, long program) {
    Slot known = slots.get(id);
    return known != null && known.programs.contains(program) ? known : register(id, program);
  }

  private synchronized Slot register(UUID id, long program) {
    if (slots.size() >= MAX_VALUES && !slots.containsKey(id)) {
      throw new RuntimeFailure.Invalid(
          "this worker has %s PerWorker values, the limit; call PerWorker.of once, outside the tasks"
              .formatted(MAX_VALUES));
    }
    Slot slot = slots.computeIfAbsent(id, _ -> new Slot());
    slot.programs.add(program);
    return slot;
  }

  private <T> Created awaitOrCreate(
      Slot slot, PerWorker.Factory<T> factory, PerWorker.Closer<? super T> closer) {
    lock(slot);
    try {
      if (slot.closed) {
        throw new CancellationException("the program of the PerWorker value has ended");
      }
      Created created = slot.created;
      if (created == null) {
        T value = create(factory);
        created = new Created(value, () -> closer.close(value), sequence.incrementAndGet());
        slot.created = created;
      }
      return created;
    } finally {
      slot.lock.unlock();
    }
  }

  private static void lock(Slot slot) {
    Optional<CallingBody> task = Optional.ofNullable(BodyThreads.caller());
    task.ifPresent(each -> each.setFetching(true));
    try {
      slot.lock.lockInterruptibly();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException(
          "the thread was interrupted while it waited for a PerWorker value");
    } finally {
      task.ifPresent(each -> each.setFetching(false));
    }
  }

  private static <T> T create(PerWorker.Factory<T> factory) {
    T value;
    try {
      value = factory.create();
    } catch (RuntimeException unchecked) {
      throw unchecked;
    } catch (Exception checked) {
      if (checked instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new IllegalStateException("a PerWorker value cannot be created: " + checked, checked);
    }
    if (value == null) {
      throw new RuntimeFailure.Invalid("the factory of a PerWorker value has returned null");
    }
    return value;
  }

  /** Tests if a program has used one of the values. */
  public boolean isUsedBy(long program) {
    return slots.values().stream().anyMatch(slot -> slot.programs.contains(program));
  }

  /** Closes the values that no other program has used. Blocks while their closers run. */
  public void endProgram(long program) {
    slots.values().forEach(slot -> slot.programs.remove(program));
    closeUnused();
  }

  /** Closes all values. Blocks while their closers run. */
  @Override
  public void close() {
    closeExceptOf(Set.of());
  }

  /** Closes the values that none of these programs has used. Blocks while their closers run. */
  public void closeExceptOf(Set<Long> programs) {
    slots.values().forEach(slot -> slot.programs.retainAll(programs));
    closeUnused();
  }

  private void closeUnused() {
    removeUnused().stream()
        .map(slot -> Map.entry(slot, slot.sequence()))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .forEach(each -> closeValue(each.getKey()));
  }

  private synchronized List<Slot> removeUnused() {
    List<Slot> unused = slots.values().stream().filter(slot -> slot.programs.isEmpty()).toList();
    slots.values().removeIf(unused::contains);
    return unused;
  }

  /** Waits for a factory that is still running, so that its value is closed too. */
  private static void closeValue(Slot slot) {
    slot.lock.lock();
    try {
      Created created = slot.created;
      slot.closed = true;
      slot.created = null;
      if (created != null) {
        created.closer().close();
      }
    } catch (Exception | LinkageError | ExitError failed) {
      LOG.warn("A PerWorker value could not be closed", failed);
    } finally {
      slot.lock.unlock();
    }
  }
}
