package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.io.Output;
import io.cusinart.api.internal.IndexedNames;
import io.cusinart.core.internal.handles.ListEncoder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of an {@code ArrayList} to which elements are still being added, as a tree or as a
 * graph. The bytes of an element count only once they are committed. Not thread-safe.
 */
final class OpenList {

  /** The class code of {@code ArrayList}. */
  private static final int LIST_CODE = 54;

  /** The class code of {@code LinkedList}, which marks elements that have objects in common. */
  private static final int OVERLAPPING_LIST_CODE = 55;

  /** An upper bound for the bytes that {@link #finish} adds to those of the sections. */
  private static final int MAX_FRAME_BYTES = 21;

  /** Small, because a shuffle has an open list for each of up to 65,536 parts. */
  private static final int INITIAL_BYTES = 32;

  /** A contiguous range of the final encoding, to whose end each element adds. */
  static final class Section {
    final Output output;
    private int committed;

    private Section(int maxBytes) {
      this.output = new AsciiOutput(INITIAL_BYTES, maxBytes);
    }

    private void commit() {
      committed = output.position();
    }

    private void copyTo(Output target) {
      target.writeBytes(output.getBuffer(), 0, committed);
    }
  }

  /** The sections that only a graph has. The list itself is its first node. */
  static final class Graph {
    /** The data of the other nodes. */
    final Section data;

    /** The indexes of the nodes of the elements, which end the list's entry in the table. */
    private final Section indexes;

    /** The entries of the other nodes. */
    final Section entries;

    final CommonObjects commonObjects;

    private int indexCount;
    private int nodeCount = 1;

    /** The number of nodes that the element that was written last has added. */
    int addedNodes;

    /** The index of that element's own node; 0 if it was written in place. */
    int addedIndex;

    private Graph(int maxBytes, CommonObjects.Producer producer) {
      this.data = new Section(maxBytes);
      this.indexes = new Section(maxBytes);
      this.entries = new Section(maxBytes);
      this.commonObjects = new CommonObjects(producer, this);
    }

    int nodeCount() {
      return nodeCount;
    }

    private long size() {
      return data.output.total() + indexes.output.total() + entries.output.total();
    }

    private void commit() {
      if (addedIndex > 0) {
        indexes.output.writeVarInt(addedIndex, true);
        indexCount++;
        nodeCount += addedNodes;
      }
      data.commit();
      indexes.commit();
      entries.commit();
    }
  }

  final Section elements;
  final @Nullable Graph graph;

  /** The classes that the list has named so far, and those that declare its lambdas. */
  final List<ClassNames.Name> names = new ArrayList<>();

  final List<ClassNames.Name> capturingClasses = new ArrayList<>();

  /** The table of the {@link NameListSerializer}. */
  final List<IndexedNames.EncodedOnce> nameLists = new ArrayList<>();

  private final int maxBytes;
  private int count;
  private boolean unordered;

  OpenList(int maxBytes, boolean asGraph, CommonObjects.Producer producer) {
    this.maxBytes = maxBytes;
    this.elements = new Section(maxBytes);
    this.graph = asGraph ? new Graph(maxBytes, producer) : null;
  }

  int count() {
    return count;
  }

  /** Returns an upper bound for the size of the encoding, with the uncommitted bytes. */
  long size() {
    return MAX_FRAME_BYTES + elements.output.total() + (graph == null ? 0 : graph.size());
  }

  /** Accepts the element that was written last, unless the list would become too large. */
  boolean tryCommit(boolean unorderedElement) {
    if (size() + Integer.BYTES > maxBytes) { // Committing adds the index of the element's node.
      return false;
    }
    elements.commit();
    if (graph != null) {
      graph.commit();
    }
    count++;
    unordered |= unorderedElement;
    return true;
  }

  /** Returns the list of the committed elements. */
  ListEncoder.Encoded finish() {
    if (graph == null) {
      var output = new Output(1 + Output.varIntLength(count, true) + elements.committed);
      writeListData(output, LIST_CODE);
      return new ListEncoder.Encoded(output.getBuffer(), count, unordered);
    }
    var output = new Output(Math.toIntExact(size()));
    writeListData(output, GraphCodec.MARKER);
    int listBytes = output.position() - 1;
    graph.data.copyTo(output);
    int tableStart = output.position();
    output.writeByte(graph.commonObjects.found() ? OVERLAPPING_LIST_CODE : LIST_CODE);
    output.writeVarInt(listBytes, true);
    output.writeVarInt(graph.indexCount, true);
    graph.indexes.copyTo(output);
    graph.entries.copyTo(output);
    output.writeInt(output.position() - tableStart);
    return new ListEncoder.Encoded(output.toBytes(), count, unordered);
  }

  private void writeListData(Output output, int firstByte) {
    output.writeByte(firstByte);
    output.writeVarInt(count, true);
    elements.copyTo(output);
  }
}
