package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.handles.Captures;
import io.cusinart.core.internal.handles.ResultHandle;
import io.cusinart.core.internal.handles.ResultRef;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the {@link Captures} of the value that a session encodes. Not thread-safe. */
final class CaptureCollector {

  private final Set<ResultHandle<?>> results = new LinkedHashSet<>();
  private final Set<Long> sharedValues = new LinkedHashSet<>();

  /** Returns the collector in Kryo's context. */
  @SuppressWarnings("unchecked") // Kryo's context is a raw map.
  static CaptureCollector of(Kryo kryo) {
    return (CaptureCollector) kryo.getContext().get(CaptureCollector.class);
  }

  void addSharedValue(long id) {
    sharedValues.add(id);
  }

  /** Returns what was collected, and forgets it. */
  Captures take(boolean unordered) {
    if (results.isEmpty() && sharedValues.isEmpty()) {
      return unordered ? Captures.UNORDERED : Captures.NONE;
    }
    var taken = new Captures(List.copyOf(results), List.copyOf(sharedValues), unordered);
    results.clear();
    sharedValues.clear();
    return taken;
  }

  /** Encodes the handles of shared results, and binds decoded ones to the store of the session. */
  static final class ResultSerializer extends Serializer<Object> {
    @Override
    public void write(Kryo kryo, Output output, Object value) {
      var handle = (ResultHandle<?>) value;
      TaskId result = handle.ref().result();
      if (handle.isClosed()) {
        throw new UnsupportedTypeException(ResultRef.closed(result).getMessage());
      }
      of(kryo).results.add(handle);
      output.writeLong(result.submitter());
      output.writeVarLong(result.sequence(), true);
      output.writeVarInt(handle.ref().part(), false);
    }

    @Override
    @SuppressWarnings("unchecked") // Kryo's context is a raw map.
    public Object read(Kryo kryo, Input input, Class<?> ignored) {
      var store = (SharedHandle.Store) kryo.getContext().get(SharedHandle.Store.class);
      var result = new TaskId(input.readLong(), input.readVarLong(true));
      return new ResultHandle<>(new ResultRef(result, input.readVarInt(false)), store::readResult);
    }
  }
}
