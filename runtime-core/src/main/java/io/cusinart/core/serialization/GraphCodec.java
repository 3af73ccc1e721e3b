package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of values that contain the ordinary classes of a shipped build or an application.
 * Such objects have an identity, may form cycles and may be linked to any depth, so the value is
 * encoded as a flat table of nodes. Each node is written by its usual serializer, whose calls for
 * the node's parts are intercepted. The format is described in {@code
 * docs/internals/protocols/values.md}. Not thread-safe.
 */
final class GraphCodec {

  /** The first byte of a graph. It is the code of class id 119, which no class has. */
  static final byte MARKER = 123;

  /** The code of a part that is another node. It is that of a class name, which no part has. */
  static final byte REFERENCE = 1;

  /** Longer strings are nodes, so that each is encoded only once. */
  private static final int MAX_INLINE_CHARS = 64;

  private static final int CLASS_ID = 89;

  /**
   * The ids of {@code EnumMap} and the unmodifiable views. A graph has their own serialized forms,
   * which keep the key type of an empty map, and the link from a view to its collection.
   */
  private static final List<Integer> REPLACED_IDS = List.of(82, 100, 101, 102, 103, 104);

  private final ClassPolicy policy;
  private final ObjectPath path;
  private final WireClasses classes;
  private final Kryo kryo;
  private final @Nullable KeptParts kept;
  private @Nullable GraphWriter writer;
  private @Nullable GraphReader reader;

  /**
   * Creates a codec.
   *
   * @param context the entries of Kryo's context are copied from this instance
   */
  @SuppressWarnings("unchecked") // Kryo's context is a raw map.
  GraphCodec(
      ClassPolicy policy,
      ValueSerializers serializers,
      ObjectPath path,
      SchemaResolver schemas,
      Kryo context,
      @Nullable KeptParts kept) {
    this.kept = kept;
    this.policy = policy;
    this.path = path;
    this.classes = new WireClasses(policy, serializers, path, schemas);
    this.kryo = new InterceptingKryo(classes);
    KryoSession.configure(kryo, path);
    kryo.getContext().putAll(context.getContext());
    REPLACED_IDS.forEach(classes::unregister);
    kryo.register(Class.class, new ClassSerializer(), CLASS_ID);
  }

  WireClasses classes() {
    return classes;
  }

  /** Tests if a value is written in the node that refers to it. */
  static boolean isInline(@Nullable Object value) {
    return switch (value) {
      case null -> true;
      case String text -> text.length() <= MAX_INLINE_CHARS;
      case Integer _, Long _, Double _, Boolean _, Float _, Character _, Short _, Byte _ -> true;
      default -> false;
    };
  }

  /** Tests if an encoded value is a graph. */
  static boolean isGraph(Payload value) {
    return value.size() > 0 && value.array()[value.offset()] == MARKER;
  }

  void write(Output output, Object value) {
    kryo.reset();
    writer = new GraphWriter(kryo, classes, path, 0);
    try {
      writer.write(output, value);
    } finally {
      writer = null;
    }
  }

  /** Writes one more element of a list. */
  void append(OpenList list, OpenList.Graph graph, @Nullable Object element) {
    kryo.reset();
    classes.resume(list);
    writer = new GraphWriter(kryo, classes, path, graph.nodeCount());
    try {
      kryo.writeClassAndObject(list.elements.output, element);
      var nodes = new ArrayList<WrittenNode>();
      writer.writeNodes(graph.data.output, graph.entries.output, nodes::add);
      graph.commonObjects.deduplicate(element, nodes, writer.indexes());
    } finally {
      writer = null;
    }
  }

  /** Returns the nodes of the graph that fills the input, without creating their objects. */
  List<GraphNode> readTable(GuardedInput input) {
    kryo.reset();
    return GraphNode.readAll(input, classes);
  }

  /** Decodes the graph that fills the input. */
  @Nullable Object read(GuardedInput input) {
    kryo.reset();
    reader = new GraphReader(kryo, classes, path, input);
    try {
      return reader.read(GraphNode.readAll(input, classes));
    } catch (StackOverflowError _) {
      throw new UnsupportedTypeException(
          "a hashCode, compareTo or serialization method overflowed the stack; break its recursion");
    } finally {
      reader = null;
    }
  }

  /** The Kryo instance of a graph, which writes references in place of parts. */
  final class InterceptingKryo extends Kryo {
    InterceptingKryo(WireClasses classes) {
      super(classes, null);
    }

    @Override
    public void writeClassAndObject(Output output, @Nullable Object part) {
      writePart(output, part, Object.class);
    }

    /** Writes a part that the receiver will assign to a variable of the declared type. */
    void writePart(Output output, @Nullable Object part, Class<?> declared) {
      if (part == null || isInline(part)) {
        super.writeClassAndObject(output, part);
      } else if (kept == null || !kept.tryWrite(output, part)) {
        requireNonNull(writer).addReference(part, declared);
        output.writeByte(REFERENCE);
      }
    }

    @Override
    public @Nullable Object readClassAndObject(Input input) {
      int code = input.readByte();
      if (code == REFERENCE) {
        return requireNonNull(reader).nextPart();
      }
      input.setPosition(input.position() - 1);
      if (WireClasses.isCodeOfPrimitive(code)) {
        return super.readClassAndObject(input);
      }
      Object part = kept == null ? null : kept.tryRead(input);
      if (part == null) {
        throw new UnsupportedTypeException("a part has the unknown code " + code);
      }
      return part;
    }
  }

  /** Serializes the classes of the build, which serialized forms often contain, by their names. */
  private final class ClassSerializer extends Serializer<Class<?>> {
    @Override
    public void write(Kryo kryo, Output output, Class<?> type) {
      output.writeString(requireOfBuild(type).getName());
    }

    @Override
    public Class<?> read(Kryo kryo, Input input, Class<? extends Class<?>> ignored) {
      String name = String.valueOf(input.readString());
      Class<?> primitive = Class.forPrimitiveName(name);
      return requireOfBuild(primitive != null ? primitive : classes.loadElementClass(name));
    }

    /**
     * Also accepts the JDK's enums that have an id, which may be the keys of an EnumMap. An
     * application may name all classes with an id, as Hibernate's proxies do for their keys.
     */
    private Class<?> requireOfBuild(Class<?> type) {
      Registration registration = classes.getRegistration(type);
      boolean known =
          registration != null
              && (type.isEnum() || (registration.getId() >= 0 && policy.hasApplicationClasses()));
      if (type.isArray() || type.isHidden() || (BuildClasses.isPlatform(type) && !known)) {
        throw new UnsupportedTypeException(
            "is the class object of %s, which belongs to the platform and cannot be allowed; send its name"
                .formatted(type.getTypeName()));
      }
      if (!known && !type.isEnum() && !policy.allowsObjectsOf(type)) {
        throw new UnsupportedTypeException(
            "is the class object of %s, which is not a class of the application; send its name"
                .formatted(type.getTypeName()));
      }
      return type;
    }
  }
}
