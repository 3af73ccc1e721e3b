package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.IntArray;
import com.esotericsoftware.kryo.util.IntMap;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps only one copy of a large object that several elements of an {@link OpenList} have in
 * common. Not thread-safe.
 *
 * <p>Each element is first written whole, because its objects may have changed since they were last
 * seen. If an object has the identity and the bytes of an earlier one, its nodes are then replaced
 * by a reference. Objects that the producer evidently reuses remain copies.
 */
final class CommonObjects {

  /** The encoded size, with all its parts, from which an object is large. */
  private static final int MIN_BYTES = 512;

  private static final int NONE = -1;

  /** The state that all lists of one producer have in common. */
  static final class Producer {
    /** Limits the heap for remembering nodes to about 10 MiB. */
    private static final int MAX_NODES = 100_000;

    private final int maxNodesPerList;

    /** True once an object has changed between two elements. */
    private boolean reusesObjects;

    Producer(int lists) {
      this.maxNodesPerList = MAX_NODES / lists;
    }
  }

  private final Producer producer;
  private final OpenList.Graph graph;

  // The large elements so far, their nodes by index, and the latest node of each of their objects.
  private final Set<Object> elements = Collections.newSetFromMap(new IdentityHashMap<>(1));
  private final IntMap<WrittenNode> earlierNodes = new IntMap<>(1);
  private final IdentityHashMap<Object, Integer> earlierIndexes = new IdentityHashMap<>(1);

  private boolean found;

  CommonObjects(Producer producer, OpenList.Graph graph) {
    this.producer = producer;
    this.graph = graph;
  }

  /** Returns whether an element refers to a node of an earlier one. */
  boolean found() {
    return found;
  }

  /**
   * Removes the repeated nodes of the element that was written last, and reports the rest to the
   * graph.
   *
   * @param indexes the node of each of its objects
   */
  void deduplicate(
      @Nullable Object element, List<WrittenNode> nodes, Map<Object, Integer> indexes) {
    graph.addedNodes = nodes.size();
    graph.addedIndex = nodes.isEmpty() ? 0 : graph.nodeCount();
    if (producer.reusesObjects || nodes.size() > producer.maxNodesPerList || !isLarge(nodes)) {
      return;
    }
    // A shuffle wraps each element, also a reused one, in a new entry.
    Object unwrapped = element instanceof Map.Entry<?, ?> entry ? entry.getValue() : element;
    if (unwrapped == null || elements.add(unwrapped)) {
      var added = new AddedElement(nodes, indexes);
      added.findRepeatedNodes();
      added.keepOtherNodes();
    }
  }

  private static boolean isLarge(List<WrittenNode> nodes) {
    long bytes = 0;
    for (WrittenNode each : nodes) {
      bytes += each.size();
    }
    return bytes >= MIN_BYTES;
  }

  /** The element that was written last. Its nodes are numbered from 0. */
  private final class AddedElement {
    private final int first = graph.nodeCount();
    private final List<WrittenNode> nodes;
    private final Map<Object, Integer> indexes;

    /** The final index of each node in the graph. */
    private final int[] targets;

    /** The earlier nodes among the targets. Two objects of the element must not become one. */
    private final BitSet taken = new BitSet();

    AddedElement(List<WrittenNode> nodes, Map<Object, Integer> indexes) {
      this.nodes = nodes;
      this.indexes = indexes;
      this.targets = new int[nodes.size()];
      Arrays.fill(targets, NONE);
    }

    /** Visits the nodes in their order, so that the bytes do not depend on identity hash codes. */
    void findRepeatedNodes() {
      int[] earlier = targets.clone();
      indexes.forEach((object, index) ->
          earlier[index - first] =
              Math.max(earlier[index - first], earlierIndexes.getOrDefault(object, NONE)));
      for (int node = 0; node < earlier.length; node++) {
        if (earlier[node] != NONE && targets[node] == NONE) {
          var paired = new IntArray();
          long bytes = match(node, earlier[node], paired);
          if (bytes < MIN_BYTES) {
            unpair(paired);
          }
          if (bytes == NONE) {
            return; // Trying each of its parts too could take quadratic time.
          }
        }
      }
    }

    /**
     * Pairs the nodes that can be reached from two nodes, breadth first. Returns the size of the
     * new pairs, or {@code NONE} if the two subgraphs differ.
     */
    private long match(int root, int earlierRoot, IntArray paired) {
      boolean same = pair(root, earlierRoot, paired);
      long bytes = 0;
      for (int next = 0; same && next < paired.size; next++) {
        WrittenNode node = nodes.get(paired.get(next));
        WrittenNode earlier = requireNonNull(earlierNodes.get(targets[paired.get(next)]));
        same = node.hasContentOf(earlier, graph.data.output.getBuffer());
        producer.reusesObjects |= !same;
        for (int i = 0; same && i < node.parts().length; i++) {
          same = pair(node.parts()[i] - first, earlier.parts()[i], paired);
        }
        bytes += node.size();
      }
      return same ? bytes : NONE;
    }

    private boolean pair(int node, int earlier, IntArray paired) {
      if (targets[node] == NONE && !taken.get(earlier)) {
        targets[node] = earlier;
        taken.set(earlier);
        paired.add(node);
      }
      return targets[node] == earlier;
    }

    private void unpair(IntArray paired) {
      for (int i = 0; i < paired.size; i++) {
        taken.clear(targets[paired.get(i)]);
        targets[paired.get(i)] = NONE;
      }
    }

    /** Numbers the nodes that are not repeated, and remembers them for later elements. */
    void keepOtherNodes() {
      int next = first;
      for (int node = 0; node < targets.length; node++) {
        if (targets[node] == NONE) {
          targets[node] = next++;
        }
      }
      List<WrittenNode> kept = taken.isEmpty() ? nodes : compact(next - first);
      found |= !taken.isEmpty();
      graph.addedNodes = kept.size();
      graph.addedIndex = targets[0];
      if (earlierNodes.size + kept.size() <= producer.maxNodesPerList) {
        for (int i = 0; i < kept.size(); i++) {
          earlierNodes.put(first + i, kept.get(i));
        }
        indexes.forEach((object, index) -> {
          if (targets[index - first] >= first) {
            earlierIndexes.put(object, targets[index - first]);
          }
        });
      }
    }

    /** Closes the gaps. A repeated node never defines a class name, so no name is lost. */
    private List<WrittenNode> compact(int count) {
      Output data = graph.data.output;
      Output table = graph.entries.output;
      int tableStart = nodes.getFirst().classStart();
      byte[] entries = Arrays.copyOfRange(table.getBuffer(), tableStart, table.position());
      table.setPosition(tableStart);
      data.setPosition(nodes.getFirst().dataStart());
      var kept = new WrittenNode[count];
      for (int i = 0; i < targets.length; i++) {
        if (targets[i] >= first) {
          WrittenNode node = nodes.get(i);
          int classStart = table.position();
          int dataStart = data.position();
          table.writeBytes(
              entries, node.classStart() - tableStart, node.classEnd() - node.classStart());
          data.writeBytes(data.getBuffer(), node.dataStart(), node.dataEnd() - node.dataStart());
          int[] parts = Arrays.stream(node.parts()).map(part -> targets[part - first]).toArray();
          var moved =
              new WrittenNode(
                  node.type(), classStart, table.position(), dataStart, data.position(), parts);
          moved.finishEntry(table);
          kept[targets[i] - first] = moved;
        }
      }
      return Arrays.asList(kept);
    }
  }
}
