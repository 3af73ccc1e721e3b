package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.IntArray;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes one value as a graph, in breadth-first order. Not thread-safe. */
final class GraphWriter {
  private static final int MAX_REPLACEMENTS = 16;
  private static final int INITIAL_TABLE_BYTES = 256;

  /** An object with the first path by which it was reached. */
  private record Reached(
      Object value, boolean fieldsOnly, @Nullable Reached parent, ObjectPath.@Nullable Step step) {}

  private final Kryo kryo;
  private final WireClasses classes;
  private final ObjectPath path;
  private final IdentityHashMap<Object, Integer> ids = new IdentityHashMap<>();
  private final IdentityHashMap<Object, Object> replacements = new IdentityHashMap<>(0);
  private final Queue<Reached> unwritten = new ArrayDeque<>();
  private final IntArray references = new IntArray();
  private @Nullable Reached current;
  private int count;

  /** Creates a writer for a graph that already has {@code count} nodes. */
  GraphWriter(Kryo kryo, WireClasses classes, ObjectPath path, int count) {
    this.count = count;
    this.kryo = kryo;
    this.classes = classes;
    this.path = path;
  }

  void write(Output output, Object root) {
    output.writeByte(GraphCodec.MARKER);
    var table = new Output(INITIAL_TABLE_BYTES, -1);
    try {
      addReference(root, Object.class);
      writeNodes(output, table, _ -> {});
    } catch (RuntimeException | LinkageError failed) {
      showPathOfCurrent();
      throw failed;
    }
    output.writeBytes(table.getBuffer(), 0, table.position());
    output.writeInt(table.position());
  }

  /** Writes the objects that were referred to and all their parts, and reports each node. */
  void writeNodes(Output output, Output table, Consumer<WrittenNode> onWritten) {
    for (Reached next = unwritten.poll(); next != null; next = unwritten.poll()) {
      current = next;
      onWritten.accept(writeNode(output, table, next));
    }
  }

  /** Returns the index of each object's node, by identity, once all nodes are written. */
  Map<Object, Integer> indexes() {
    replacements.forEach((value, written) -> ids.computeIfAbsent(value, _ -> ids.get(written)));
    return ids;
  }

  @SuppressWarnings("unchecked") // The serializer is that of the value's class.
  private WrittenNode writeNode(Output output, Output table, Reached node) {
    Object value = node.value();
    int classStart = table.position();
    Registration registration = requireNonNull(classes.writeClass(table, value.getClass()));
    references.clear();
    classes.resetCapturingClasses();
    int start = (int) output.total();
    Serializer<Object> serializer =
        node.fieldsOnly()
            ? requireNonNull(objectSerializerOf(value)).fieldsOnly()
            : registration.getSerializer();
    serializer.write(kryo, output, value);
    int end = (int) output.total();
    var written =
        new WrittenNode(
            registration, classStart, table.position(), start, end, references.toArray());
    written.finishEntry(table);
    return written;
  }

  /**
   * Records that the node being written refers to an object. If the declared type of the reference
   * cannot hold the object's replacement, the object itself is written.
   */
  @SuppressWarnings("ReferenceEquality") // An equal replacement is another node.
  void addReference(Object value, Class<?> declared) {
    Integer id = ids.get(value);
    if (id == null) {
      Object replacement = replacementOf(value);
      boolean fits =
          replacement == value || declared.isInstance(replacement) || resolves(replacement);
      Object written = fits ? replacement : value;
      id = ids.get(written);
      if (id == null) {
        id = count++;
        ids.put(written, id);
        unwritten.add(new Reached(written, !fits, current, path.lastStep()));
      }
    }
    references.add(id);
  }

  @SuppressWarnings("ReferenceEquality") // Most objects are their own replacement.
  private Object replacementOf(Object value) {
    Object replacement = replacements.get(value);
    if (replacement == null) {
      replacement = replace(value);
      if (replacement != value) {
        replacements.put(value, replacement);
      }
    }
    return replacement;
  }

  /** Tests if the receiver may decode an object of another class in place of this one. */
  private boolean resolves(Object value) {
    Registration registration = classes.registerImplicit(value.getClass());
    return switch (registration.getSerializer()) {
      case ObjectSerializer objects -> objects.resolves();
      case RecordSerializer records -> records.resolves();
      default -> false;
    };
  }

  /** Applies {@code writeReplace} until the class stays the same, and checks each class. */
  private Object replace(Object original) {
    if (original.getClass() == Object.class) {
      checkNoSentinel(original);
    }
    Object value = original;
    for (int i = 0; i < MAX_REPLACEMENTS; i++) {
      ObjectSerializer serializer = objectSerializerOf(value);
      Object replacement = serializer == null ? value : serializer.replace(value);
      if (replacement.getClass() == value.getClass()) {
        return replacement;
      }
      value = replacement;
    }
    throw new UnsupportedTypeException(
        "is replaced more than %d times by writeReplace".formatted(MAX_REPLACEMENTS));
  }

  /** Checks a mere {@code Object} against the constants of the nearest object that contains it. */
  private void checkNoSentinel(Object value) {
    for (Reached each = current; each != null; each = each.parent()) {
      ObjectSerializer owner = objectSerializerOf(each.value());
      if (owner != null) {
        owner.checkNoSentinel(value);
        return;
      }
    }
  }

  private @Nullable ObjectSerializer objectSerializerOf(Object value) {
    return classes.registerImplicit(value.getClass()).getSerializer()
            instanceof ObjectSerializer serializer
        ? serializer
        : null;
  }

  private void showPathOfCurrent() {
    var steps = new ArrayDeque<ObjectPath.Step>();
    for (Reached each = current; each != null; each = each.parent()) {
      if (each.step() != null) {
        steps.addFirst(each.step());
      }
    }
    path.insertAfterRoot(steps);
  }
}
