package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.Serializer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An entry in the table of a graph, with the progress of its decoding. Not thread-safe. */
final class GraphNode {
  final Registration registration;

  /** The serializer of the class, or the variant of it that the node's data names. */
  Serializer<?> serializer;

  /** The nodes to which this one refers, by index, in the order of the references. */
  final int[] parts;

  /** The offset of the unread bytes in the message's array. */
  int start;

  final int end;

  /** True if a cycle can be reached from this node. Set by {@link #postOrder}. */
  boolean reachesCycle;

  @Nullable Object value;

  /** True if other objects may refer to the value, whose state need not be complete yet. */
  boolean available;

  /** True if the node's bytes have been read. */
  boolean built;

  /** The number of references to nodes that must become available before this one is built. */
  int missingParts;

  private @Nullable List<Consumer<@Nullable Object>> waiting;
  private int visitedParts = -1;
  private boolean ordered;

  private GraphNode(Registration registration, int[] parts, int start, int end) {
    this.registration = registration;
    this.serializer = registration.getSerializer();
    this.parts = parts;
    this.start = start;
    this.end = end;
  }

  /**
   * Reads the table of the graph that fills the input. All classes are checked before any object is
   * created.
   */
  static List<GraphNode> readAll(GuardedInput input, WireClasses classes) {
    int start = input.position() + 1;
    int tableEnd = input.limit() - Integer.BYTES;
    require(tableEnd > start);
    input.setPosition(tableEnd);
    int tableBytes = input.readInt();
    require(tableBytes > 0 && tableBytes <= tableEnd - start);
    int tableStart = tableEnd - tableBytes;
    input.setMessage(input.getBuffer(), tableStart, tableBytes);
    var nodes = new ArrayList<GraphNode>();
    while (input.remaining() > 0) {
      Registration registration = classes.readClass(input);
      int length = input.readVarInt(true);
      if (registration == null || length < 0 || length > tableStart - start) {
        throw malformed();
      }
      int[] parts = readIndexes(input);
      nodes.add(new GraphNode(registration, parts, start, start + length));
      start += length;
    }
    require(start == tableStart);
    return nodes;
  }

  private static int[] readIndexes(GuardedInput input) {
    int count = input.readVarInt(true);
    input.claimElements(count, 1);
    var indexes = new int[count];
    for (int i = 0; i < count; i++) {
      indexes[i] = input.readVarInt(true);
    }
    return indexes;
  }

  /**
   * Returns the nodes that can be reached from the first, each after its parts as far as cycles
   * allow. Uses a depth-first search without recursion.
   */
  static List<GraphNode> postOrder(List<GraphNode> nodes) {
    var order = new ArrayList<GraphNode>(nodes.size());
    var stack = new ArrayDeque<GraphNode>();
    nodes.getFirst().visitedParts = 0;
    stack.push(nodes.getFirst());
    while (!stack.isEmpty()) {
      GraphNode node = stack.element();
      if (node.visitedParts == node.parts.length) {
        node.ordered = true;
        order.add(stack.pop());
        continue;
      }
      int index = node.parts[node.visitedParts];
      require(index >= 0 && index < nodes.size());
      GraphNode part = nodes.get(index);
      if (part.visitedParts < 0) {
        part.visitedParts = 0;
        stack.push(part);
      } else {
        node.reachesCycle |= part.reachesCycle || !part.ordered;
        node.visitedParts++;
      }
    }
    return order;
  }

  /** Runs an action with the value once that is available. */
  void whenAvailable(Consumer<@Nullable Object> action) {
    if (waiting == null) {
      waiting = new ArrayList<>();
    }
    waiting.add(action);
  }

  /** Makes the value available. */
  void publish() {
    available = true;
    if (waiting != null) {
      waiting.forEach(action -> action.accept(value));
      waiting = null;
    }
  }

  static void require(boolean wellFormed) {
    if (!wellFormed) {
      throw malformed();
    }
  }

  private static UnsupportedTypeException malformed() {
    return new UnsupportedTypeException("the table of objects is truncated or corrupt");
  }
}
