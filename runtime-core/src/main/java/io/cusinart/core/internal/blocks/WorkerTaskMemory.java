package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.internal.TaskMemory;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The {@link TaskMemory} of a node. Thread-safe.
 *
 * @param codecs returns the codec of the calling task
 * @param spill writes shared results to disk, to make room for a task
 */
record WorkerTaskMemory(Supplier<UserObjectCodec> codecs, HeapReserve reserve, Runnable spill)
    implements TaskMemory {

  @Override
  public Object copy(Object value) {
    UserObjectCodec codec = codecs.get();
    return requireNonNull(codec.decode(codec.pack(value)));
  }

  @Override
  public BooleanSupplier watchHeap() {
    return reserve.watch(spill);
  }
}
