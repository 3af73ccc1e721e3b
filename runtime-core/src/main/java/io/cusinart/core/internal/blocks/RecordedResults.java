package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.TaskId;
import io.cusinart.api.internal.TaskMemory;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.Registration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The shared results of a replayed task, in a store that belongs to no node. A worker records them
 * with {@link Part#of} and {@link #contentOf}. Thread-safe.
 */
public final class RecordedResults implements Registration {

  private static final RecordFormat<Content> FORMAT = new RecordFormat<>(Content.class);

  /**
   * A part of a shared result, or a result without parts.
   *
   * @param key the name of its content in a recording, which is the same for the same bytes
   * @param partCount the number of parts of the result; 0 if it has none
   */
  public record Part(String key, String result, int part, int partCount) {

    /** Describes an input of a running task. */
    public static Part of(PartLocation location) {
      BlockKey key = location.key();
      return new Part(
          "%s/%s/%s".formatted(key.run(), key.attempt(), key.part()),
          location.result().toString(),
          key.part(),
          location.partCount());
    }
  }

  /** The blocks of a part, each of which is decoded by itself. */
  record Content(List<byte[]> blocks) {}

  private final UserObjectCodec codec;
  private final RunningInputs inputs = new RunningInputs();
  private final SpillFiles files = new SpillFiles(Optional.empty(), Long.MAX_VALUE, 0);
  private final Map<ResultRef, Optional<Object>> decoded = new ConcurrentHashMap<>();
  private final WorkerTaskMemory memory;

  /** Stores the parts of a recording, whose contents are found by their keys. */
  public RecordedResults(List<Part> parts, Map<String, byte[]> contents, UserObjectCodec codec) {
    this.codec = codec;
    var reserve = new HeapReserve();
    long heapBytes = Runtime.getRuntime().maxMemory();
    var budget = new BlockService.Budget(() -> heapBytes, () -> 0);
    var limits = new ResultMemory(new BlockSettings(0, 0), heapBytes, budget, reserve);
    var store = new BlockStore(limits, files, _ -> {}, _ -> {});
    var _ =
        inputs.add(
            parts.stream()
                .map(part -> load(part, requireNonNull(contents.get(part.key())), store))
                .toList());
    this.memory =
        new WorkerTaskMemory(
            new WorkerTaskMemory.Node(
                store,
                inputs,
                () -> codec,
                () -> 1,
                reserve,
                () -> store.shrinkTo(limits.minBytes())));
  }

  /** Returns the content of an input of a running task. May block. */
  public static byte[] contentOf(PinnedPart part, UserObjectCodec codec) {
    var reader = new PartReader(part::read, codec);
    var blocks = new ArrayList<byte[]>();
    for (Payload block = reader.nextBlock(); block != null; block = reader.nextBlock()) {
      blocks.add(block.bytes());
    }
    return FORMAT.encodeUnchecked(new Content(blocks));
  }

  private static PinnedPart load(Part part, byte[] content, BlockStore store) {
    TaskId result = TaskId.parse(part.result());
    var key = new BlockKey(result, 1, part.part());
    var value = new StoredValue(key, 1, StoredValue.Kind.TEMPORARY);
    FORMAT
        .decode(content)
        .blocks()
        .forEach(block -> store.append(value, 0, new Payload(block), true));
    return new PinnedPart(
        store,
        value,
        new PartLocation(
            result, key, part.partCount(), content.length, 0, new long[0], false, null));
  }

  /** Returns a result without parts, or an {@link Iterable} of the elements of a part. */
  public @Nullable Object read(ResultRef ref) {
    PinnedPart part = inputs.find(ref);
    if (part.location().partCount() > 0) {
      Iterable<@Nullable Object> elements = () -> new PartReader(part::read, codec);
      return elements;
    }
    return decoded.computeIfAbsent(ref, _ -> Optional.ofNullable(decode(part))).orElse(null);
  }

  private @Nullable Object decode(PinnedPart whole) {
    return codec.decode(requireNonNull(new PartReader(whole::read, codec).nextBlock()));
  }

  /** Returns the service by which the stages of datasets read these results. */
  public TaskMemory memory() {
    return memory;
  }

  @Override
  public void close() {
    memory.close();
    files.close();
  }
}
