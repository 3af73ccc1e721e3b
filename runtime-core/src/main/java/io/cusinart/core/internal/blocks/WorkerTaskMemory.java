package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Shared;
import io.cusinart.api.internal.TaskMemory;
import io.cusinart.api.internal.TemporaryParts;
import io.cusinart.core.execution.AttemptScoped;
import io.cusinart.core.internal.handles.ResultHandle;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.Registration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The {@link TaskMemory} of a node. Each attempt gets an object of its own, which deletes the
 * temporary parts that the attempt leaves. Thread-safe.
 */
final class WorkerTaskMemory implements TaskMemory, AttemptScoped, Registration {

  /**
   * The parts of the node that all attempts share.
   *
   * @param codecs returns the codec of the calling task
   * @param threads returns the size of the cpu pool
   * @param spill writes shared results to disk, to make room for a task
   */
  record Node(
      BlockStore store,
      RunningInputs inputs,
      Supplier<UserObjectCodec> codecs,
      IntSupplier threads,
      HeapReserve reserve,
      Runnable spill) {}

  private final Node node;
  private final Set<TemporaryValue<?>> open = ConcurrentHashMap.newKeySet();

  WorkerTaskMemory(Node node) {
    this.node = node;
  }

  @Override
  public Registration openScope() {
    return new WorkerTaskMemory(node);
  }

  @Override
  public Object copy(Object value) {
    UserObjectCodec codec = node.codecs().get();
    return requireNonNull(codec.decode(codec.pack(value)));
  }

  @Override
  public BooleanSupplier watchHeap() {
    return node.reserve().watch(node.spill());
  }

  @Override
  public int threads() {
    return node.threads().getAsInt();
  }

  @Override
  public <E> TemporaryParts<E> createParts(int count, int blockBytes) {
    var value =
        new TemporaryValue<E>(node.store(), node.codecs().get(), count, blockBytes, open::remove);
    open.add(value);
    return value;
  }

  @Override
  @SuppressWarnings("unchecked") // The decoded elements are those of the part.
  public <E> Iterable<E> keepDecoded(
      Shared<Iterable<E>> part, ToLongFunction<@Nullable Object> sizeOf) {
    PinnedPart pin = node.inputs().find(((ResultHandle<?>) part).ref());
    PartLocation location = pin.location();
    var key = new DecodedParts.Key(pin.valueId(), location.key().part(), node.codecs().get());
    var encoded = (Iterable<@Nullable Object>) part.get();
    return (Iterable<E>) node.store().decoded().find(key, encoded, location.size(), sizeOf);
  }

  @Override
  public void close() {
    List.copyOf(open).forEach(TemporaryValue::close);
  }
}
