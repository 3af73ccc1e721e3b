package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.api.internal.TemporaryParts;
import io.cusinart.core.internal.handles.TimeFormat;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A value of the {@link BlockStore} that is never published, and that its task pins until it closes
 * it. Not thread-safe.
 *
 * @param <E> type of the elements
 */
final class TemporaryValue<E> implements TemporaryParts<E> {

  /** Only the key of a published value is looked up. */
  private static final BlockKey UNPUBLISHED = new BlockKey(new TaskId(0, 0), 0, BlockKey.ALL);

  private final BlockStore store;
  private final UserObjectCodec codec;
  private final int blockBytes;
  private final Consumer<TemporaryValue<?>> onClose;
  private final StoredValue value;
  private final long[] sizes;

  /** Null once the writing has ended. */
  private @Nullable BlockEncoder encoder;

  private boolean closed;

  TemporaryValue(
      BlockStore store,
      UserObjectCodec codec,
      int partCount,
      int blockBytes,
      Consumer<TemporaryValue<?>> onClose) {
    this.store = store;
    this.codec = codec;
    this.blockBytes = blockBytes;
    this.onClose = onClose;
    this.value = new StoredValue(UNPUBLISHED, partCount, StoredValue.Kind.TEMPORARY);
    this.sizes = new long[partCount];
    this.encoder =
        new BlockEncoder(
            codec,
            TimeFormat.LOCAL,
            partCount,
            blockBytes,
            (part, block, _) -> append(part, block));
  }

  @Override
  public void add(int part, E element) {
    try {
      openEncoder().add(part, element);
    } catch (ResultWriter.UnencodableException refused) {
      throw new RuntimeFailure.Invalid(String.valueOf(refused.getMessage()));
    }
  }

  private BlockEncoder openEncoder() {
    return requireNonNull(encoder, "the parts are finished");
  }

  private void append(int part, Payload block) {
    sizes[part] += block.size();
    try {
      store.append(value, part, block, true);
    } catch (StoreFullException full) {
      throw new RuntimeFailure.Invalid("a task cannot spill, because " + full.getMessage());
    }
  }

  @Override
  public void finish() {
    openEncoder().flush();
    closeEncoder();
  }

  private void closeEncoder() {
    if (encoder != null) {
      encoder.close();
      encoder = null;
    }
  }

  @Override
  @SuppressWarnings("unchecked") // The part has the elements that were added.
  public Iterable<E> elementsOf(int part) {
    return () -> (Iterator<E>) new PartReader(from -> read(part, from), codec);
  }

  /** Reads about one block at a time, because a merge reads many values side by side. */
  private List<BlockStore.Piece> read(int part, int from) {
    if (closed) {
      throw new IllegalStateException("the temporary parts were closed");
    }
    try {
      return store.read(value, part, from, blockBytes);
    } catch (RuntimeFailure.Corrupt damaged) {
      throw PinnedPart.retryAfter(damaged);
    }
  }

  @Override
  public long bytesOf(int part) {
    return sizes[part];
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      closeEncoder();
      store.unpin(value);
      onClose.accept(this);
    }
  }
}
