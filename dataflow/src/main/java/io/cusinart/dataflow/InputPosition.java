package io.cusinart.dataflow;

import io.cusinart.api.Shared;
import io.cusinart.api.TaskContext;
import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.api.internal.FailedInputException;
import io.cusinart.api.internal.InputNames;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Gatherer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The position of a {@link Stage} in its partition, which it adds to a failure. Not thread-safe.
 *
 * <p>A failure is <i>at</i> an element only if it occurs while the steps process that element. If
 * the reader fails, or a function that pulls its elements from an iterator, it is <i>after</i> the
 * last element that was read. When the input has ended, no element is named.
 */
final class InputPosition {

  private static final int MAX_SOURCE_CHARS = 1_100;

  private final Object reader;
  private final Partition partition;
  private final TaskContext task;
  private long count;
  private @Nullable Object element;
  private boolean inElement;
  private boolean ended;

  InputPosition(Object reader, Partition partition, TaskContext task) {
    this.reader = reader;
    this.partition = partition;
    this.task = task;
  }

  /** Returns the elements of the reader, and follows them. Nothing is read ahead. */
  Stream<Object> track(Stream<Object> elements) {
    Gatherer.Integrator.Greedy<Void, Object, Object> pass = (_, each, next) -> pass(each, next);
    return elements.gather(Gatherer.ofSequential(pass, (_, _) -> ended = true));
  }

  private boolean pass(Object each, Gatherer.Downstream<? super Object> next) {
    count++;
    element = each;
    inElement = true;
    boolean wantsMore = next.push(each);
    inElement = false;
    return wantsMore;
  }

  /** Returns the same elements, for a stream that is read after the stage has returned. */
  <E> Stream<E> addToFailuresOf(Stream<E> elements) {
    return StreamSupport.stream(new Reporting<>(elements.spliterator()), false)
        .onClose(elements::close);
  }

  /** Adds the position to an exception that ends the stage. */
  void addTo(Throwable thrown) {
    try {
      FailedInputException.addTo(thrown, describe(loadNames()));
    } catch (ReflectiveOperationException | RuntimeException | VirtualMachineError _) {
      // The first exception matters more than one of a source's toString, or of a full heap.
    }
  }

  @SuppressWarnings("unchecked") // The names of a reader are for its own sources and elements.
  private InputNames<Object, Object> loadNames() throws ReflectiveOperationException {
    if (!(reader instanceof PartitionReaders.OfSource<?, ?> source)) {
      return new OfPartition(partition.index());
    }
    InputNames.Of own = source.reader().getClass().getAnnotation(InputNames.Of.class);
    return own == null
        ? new OfSource()
        : (InputNames<Object, Object>) own.value().getConstructor().newInstance();
  }

  @SuppressWarnings("NullAway") // An element is null only if the reader has returned null.
  private String describe(InputNames<Object, Object> names) {
    Object source = partition.source();
    if (inElement) {
      return "at " + names.nameElement(source, count, element, task);
    } else if (ended) {
      return "after reading " + names.nameSource(source);
    }
    return count == 0
        ? "in " + names.nameSource(source)
        : "after reading " + names.nameElement(source, count, element, task);
  }

  /** Names a source of {@link Dataset#read}, or a partition of a cache. */
  static String nameSource(Partition partition) {
    return partition.source() instanceof Shared<?>
        ? partition.toString()
        : new OfSource().nameSource(partition.source());
  }

  /** Returns the {@code toString} of a value as one line of a limited length. */
  static String shorten(@Nullable Object value, int maxChars) {
    return ControlCharacters.toLine(String.valueOf(value), maxChars);
  }

  /** Names a source of the program by its {@code toString}. */
  private record OfSource() implements InputNames<Object, Object> {
    @Override
    public String nameSource(Object source) {
      return "the source [%s]".formatted(shorten(source, MAX_SOURCE_CHARS));
    }

    @Override
    public String nameElement(Object source, long number, Object element, TaskContext task) {
      return "element %s of %s".formatted(number, nameSource(source));
    }
  }

  /** Names a part of a collection, a cache or a shuffle, whose source is the data or a handle. */
  private record OfPartition(int index) implements InputNames<Object, Object> {
    @Override
    public String nameSource(Object source) {
      return "partition " + index;
    }

    @Override
    public String nameElement(Object source, long number, Object element, TaskContext task) {
      return "element %s of %s".formatted(number, nameSource(source));
    }
  }

  private final class Reporting<E> extends Spliterators.AbstractSpliterator<E> {
    private final Spliterator<E> elements;

    Reporting(Spliterator<E> elements) {
      super(Long.MAX_VALUE, Spliterator.ORDERED);
      this.elements = elements;
    }

    @Override
    public boolean tryAdvance(Consumer<? super E> action) {
      try {
        return elements.tryAdvance(action);
      } catch (Exception | AssertionError | StackOverflowError thrown) {
        addTo(thrown);
        throw thrown;
      }
    }

    /** Unlike {@link #tryAdvance}, this passes each element on without a buffer. */
    @Override
    public void forEachRemaining(Consumer<? super E> action) {
      try {
        elements.forEachRemaining(action);
      } catch (Exception | AssertionError | StackOverflowError thrown) {
        addTo(thrown);
        throw thrown;
      }
    }
  }
}
