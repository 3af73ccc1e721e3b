package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates the objects of one graph. Not thread-safe.
 *
 * <p>Nodes are built after their parts, so that constructors, {@code readObject} and {@code
 * hashCode} see complete objects. In a cycle that is impossible. There, arrays and plain objects
 * are filled first, and a reference to an object that does not exist yet is set later. Records,
 * collections and lambdas are created as soon as all their parts exist.
 */
final class GraphReader {

  private record Validation(int priority, Runnable action) {}

  private final Kryo kryo;
  private final WireClasses classes;
  private final ObjectPath path;
  private final GuardedInput input;
  private final byte[] bytes;
  private final Queue<GraphNode> ready = new ArrayDeque<>();
  private final List<Validation> validations = new ArrayList<>();
  private List<GraphNode> nodes = List.of();
  private int[] parts = {};
  private int partsRead;

  GraphReader(Kryo kryo, WireClasses classes, ObjectPath path, GuardedInput input) {
    this.kryo = kryo;
    this.classes = classes;
    this.path = path;
    this.input = input;
    this.bytes = input.getBuffer();
  }

  /** Returns the value of the first node. */
  @Nullable Object read(List<GraphNode> table) {
    nodes = table;
    List<GraphNode> order = GraphNode.postOrder(table);
    order.forEach(this::allocate);
    var cyclic = new ArrayList<GraphNode>();
    for (GraphNode node : order) {
      if (node.reachesCycle && !node.built) {
        cyclic.add(node);
      } else if (!node.built) {
        build(node);
      }
    }
    buildCycles(cyclic);
    order.forEach(this::checkKeys);
    validations.sort(Comparator.comparingInt(Validation::priority).reversed());
    validations.forEach(each -> each.action().run());
    return table.getFirst().value;
  }

  /** Adds an action that runs when all objects are complete, those of higher priority first. */
  void runAtEnd(int priority, Runnable action) {
    validations.add(new Validation(priority, action));
  }

  /** Returns the next part of the node being built, or a placeholder for {@link #assign}. */
  @Nullable Object nextPart() {
    GraphNode.require(partsRead < parts.length);
    GraphNode part = nodes.get(parts[partsRead++]);
    return part.available ? part.value : part;
  }

  /** Passes a part to a setter, as soon as it exists. */
  static void assign(@Nullable Object part, Consumer<@Nullable Object> setter) {
    if (part instanceof GraphNode placeholder) {
      placeholder.whenAvailable(setter);
    } else {
      setter.accept(part);
    }
  }

  private void allocate(GraphNode node) {
    if (serializerOf(node) instanceof ObjectSerializer ofClass) {
      moveTo(node);
      ObjectSerializer objects = ofClass.readVariant(input);
      node.serializer = objects;
      Object constant = objects.readConstant(input);
      node.value = constant != null ? constant : objects.allocate();
      node.built = constant != null;
      node.available = node.built || !objects.resolves();
      node.start = input.position();
    } else if (serializerOf(node) instanceof ArraySerializer) {
      moveTo(node);
      int length = input.readVarInt(true);
      input.claimElements(length, 1);
      Class<?> type = node.registration.getType();
      node.value = Array.newInstance(type.componentType(), length);
      node.available = true;
      node.start = input.position();
    }
  }

  private void buildCycles(List<GraphNode> cyclic) {
    cyclic.stream().filter(GraphReader::acceptsPlaceholders).forEach(this::build);
    for (GraphNode node : cyclic) {
      if (!node.built) {
        schedule(node);
        buildReady();
      }
    }
    // A cycle of objects with readResolve can be closed if that method returns the object itself.
    for (GraphNode node : cyclic) {
      if (!node.available && node.value != null) {
        node.publish();
        buildReady();
      }
    }
    for (GraphNode node : cyclic) {
      if (!node.built) {
        throw unsupportedCycle(node);
      }
    }
  }

  private static boolean acceptsPlaceholders(GraphNode node) {
    return serializerOf(node) instanceof ArraySerializer
        || (serializerOf(node) instanceof ObjectSerializer objects && objects.isPlain());
  }

  private void schedule(GraphNode node) {
    for (int index : node.parts) {
      GraphNode part = nodes.get(index);
      if (!part.available) {
        node.missingParts++;
        part.whenAvailable(_ -> {
          if (--node.missingParts == 0) {
            ready.add(node);
          }
        });
      }
    }
    if (node.missingParts == 0) {
      ready.add(node);
    }
  }

  private void buildReady() {
    for (GraphNode node = ready.poll(); node != null; node = ready.poll()) {
      build(node);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Other objects already refer to the allocated one.
  private void build(GraphNode node) {
    Object value = decode(node);
    if (node.available && value != node.value) {
      throw unsupportedCycle(node);
    }
    node.value = value;
    node.built = true;
    node.publish();
  }

  @SuppressWarnings("unchecked") // Kryo's registrations are raw.
  private @Nullable Object decode(GraphNode node) {
    moveTo(node);
    var serializer = (Serializer<Object>) node.serializer;
    Object value =
        switch (serializer) {
          case ObjectSerializer objects ->
              objects.fill(kryo, input, requireNonNull(node.value), this);
          case ArraySerializer _ -> fill((@Nullable Object[]) requireNonNull(node.value));
          default -> serializer.read(kryo, input, node.registration.getType());
        };
    GraphNode.require(input.remaining() == 0 && partsRead == parts.length);
    return value;
  }

  private Object fill(@Nullable Object[] elements) {
    for (int i = 0; i < elements.length; i++) {
      int index = i;
      assign(kryo.readClassAndObject(input), element -> elements[index] = element);
    }
    return elements;
  }

  /** Checks that a set or map finds its keys, whose hash codes may have changed. */
  private void checkKeys(GraphNode node) {
    Object value = node.value;
    if (value == null || !KeyedCollections.isKeyed(value)) {
      return;
    }
    moveTo(node);
    if (serializerOf(node) instanceof ObjectSerializer) {
      KeyedCollections.checkLookups(value);
    } else if (node.reachesCycle) {
      KeyedCollections.refillIfDifferent(value, requireNonNull(decode(node)));
    }
  }

  private void moveTo(GraphNode node) {
    input.setMessage(bytes, node.start, node.end - node.start);
    classes.resetCapturingClasses();
    path.reset(node.registration.getType().getName());
    parts = node.parts;
    partsRead = 0;
  }

  private UnsupportedTypeException unsupportedCycle(GraphNode node) {
    moveTo(node);
    return new UnsupportedTypeException(
        "is part of a cycle of objects that can only be created from their complete parts; break the cycle, or lead it through a field of a plain class");
  }

  private static Serializer<?> serializerOf(GraphNode node) {
    return node.serializer;
  }
}
