package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.StoredElements;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Decodes the elements of a part, one block at a time. Not thread-safe. */
final class PartReader implements StoredElements {

  private final IntFunction<List<BlockStore.Piece>> chunks;
  private final UserObjectCodec codec;
  private final Deque<BlockStore.Piece> pieces = new ArrayDeque<>();
  private int nextChunk;
  private boolean ended;
  private boolean copies;
  private Iterator<?> elements = Collections.emptyIterator();

  /** Creates a reader of a function that returns the chunks from an index on; none at the end. */
  PartReader(IntFunction<List<BlockStore.Piece>> chunks, UserObjectCodec codec) {
    this.chunks = chunks;
    this.codec = codec;
  }

  /** Returns the next block, or null at the end. A result without parts is one block. */
  @Nullable Payload nextBlock() {
    var block = new ArrayList<Payload>(1);
    while (!ended) {
      if (pieces.isEmpty()) {
        pieces.addAll(chunks.apply(nextChunk));
        nextChunk += pieces.size();
        ended = pieces.isEmpty();
      } else {
        BlockStore.Piece piece = pieces.removeFirst();
        block.add(piece.bytes());
        if (piece.endsBlock()) {
          return block.size() == 1 ? block.getFirst() : concatenate(block);
        }
      }
    }
    return null;
  }

  private static Payload concatenate(List<Payload> chunks) {
    ByteBuffer all = ByteBuffer.allocate(chunks.stream().mapToInt(Payload::size).sum());
    chunks.forEach(chunk -> all.put(chunk.array(), chunk.offset(), chunk.size()));
    return new Payload(all.array());
  }

  static RuntimeFailure undecodable(IncompatibleClassException foreign) {
    return new RuntimeFailure.Invalid(
        "the shared result cannot be decoded: " + foreign.getMessage());
  }

  @Override
  public boolean hasNext() {
    while (!elements.hasNext()) {
      Payload block = nextBlock();
      if (block == null) {
        return false;
      }
      List<?> decoded = decode(block);
      elements =
          decoded instanceof LinkedList<?> // See ListEncoder.
              ? new OverlappingElements(decoded, () -> decode(block), codec, copies)
              : decoded.iterator();
    }
    return true;
  }

  private List<?> decode(Payload block) {
    try {
      return (List<?>) requireNonNull(codec.decode(block));
    } catch (IncompatibleClassException foreign) {
      throw undecodable(foreign);
    }
  }

  @Override
  public void copyCommonObjects() {
    copies = true;
  }

  @Override
  public @Nullable Object next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return elements.next();
  }
}
