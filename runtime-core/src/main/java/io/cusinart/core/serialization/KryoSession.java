package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.core.internal.handles.Captures;
import io.cusinart.core.internal.handles.TimeFormat;
import io.cusinart.core.settings.SerializationSettings;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A Kryo instance with its buffers, for one value at a time. Not thread-safe.
 *
 * <p>References are disabled: values are trees, as records naturally are, and a cycle ends at the
 * depth limit with an error that shows its path. An object that is referenced twice is encoded
 * twice. Where the classes of a shipped build or an application are allowed, a value that is
 * refused as a tree is encoded by a {@link GraphCodec} instead.
 */
final class KryoSession {

  private final ObjectPath path;
  private final WireClasses classes;
  private final Kryo kryo;
  private final int maxBytes;
  private final ClassPolicy policy;
  private final ValueSerializers serializers;
  private final BooleanSupplier allowsBuild;
  private final @Nullable KeptParts kept;
  private @Nullable GraphCodec graphs;
  private boolean wroteGraph;
  private TimeFormat timeFormat = TimeFormat.LOCAL_WITH_OFFSET;
  private AsciiOutput output;
  private @Nullable Output batchOutput;
  private final GuardedInput input = new GuardedInput();
  private final CaptureCollector collector = new CaptureCollector();
  private final SchemaResolver schemas = new SchemaResolver();

  KryoSession(
      SerializationSettings settings,
      ClassPolicy policy,
      ValueSerializers serializers,
      BooleanSupplier allowsBuild) {
    this(settings, policy, serializers, allowsBuild, null);
  }

  /**
   * Creates a session.
   *
   * @param allowsBuild tells if the classes of a shipped build are allowed; asked for each graph
   * @param kept null unless the session is for copies within this JVM
   */
  @SuppressWarnings("unchecked") // Kryo's context is a raw map.
  KryoSession(
      SerializationSettings settings,
      ClassPolicy policy,
      ValueSerializers serializers,
      BooleanSupplier allowsBuild,
      @Nullable KeptParts kept) {
    this.kept = kept;
    this.policy = policy;
    this.serializers = serializers;
    this.allowsBuild = allowsBuild;
    this.path = new ObjectPath(settings.maxDepth());
    this.classes = new WireClasses(policy, serializers, path, schemas);
    this.kryo = kept == null ? new Kryo(classes, null) : kept.newKryo(classes);
    this.maxBytes = settings.maxBytes();
    this.output = newOutput();
    configure(kryo, path);
    kryo.getContext().put(CaptureCollector.class, collector);
    kryo.getContext().put(KryoSession.class, this);
    kryo.setMaxDepth(settings.maxDepth() * 2);
  }

  /** Sets the options of a new Kryo instance, and registers the JDK's classes. */
  static void configure(Kryo kryo, ObjectPath path) {
    kryo.setOptimizedGenerics(false);
    // Automatic resets are not needed, because startValue() resets Kryo once for each value.
    kryo.setAutoReset(false);
    kryo.setRegistrationRequired(false);
    JdkValues.register(kryo, path);
    JdkCollections.register(kryo, path);
  }

  /** Sets the store to which decoded handles of shared values belong. */
  @SuppressWarnings("unchecked") // Kryo's context is a raw map.
  void useStore(SharedHandle.Store store) {
    kryo.getContext().put(SharedHandle.Store.class, store);
  }

  void useTimeFormat(TimeFormat format) {
    timeFormat = format;
  }

  /** Returns the format of times in the session to which a Kryo instance belongs. */
  @SuppressWarnings("unchecked") // Kryo's context is a raw map.
  static TimeFormat timeFormatOf(Kryo kryo) {
    return ((KryoSession) kryo.getContext().get(KryoSession.class)).timeFormat;
  }

  KeptParts keptParts() {
    return Objects.requireNonNull(kept);
  }

  SchemaResolver schemas() {
    return schemas;
  }

  private AsciiOutput newOutput() {
    return new AsciiOutput(maxBytes);
  }

  /**
   * Releases buffers that have grown for a large value. Must be called before the session becomes
   * idle.
   */
  void shrinkBuffers() {
    if (bufferedBytes(output) > AsciiOutput.MAX_IDLE_BYTES) {
      output = newOutput();
    }
    if (bufferedBytes(batchOutput) > AsciiOutput.MAX_IDLE_BYTES) {
      batchOutput = null;
    }
    input.releaseBuffers();
  }

  /** Returns the size of the buffers kept for the next value. */
  int bufferedBytes() {
    return bufferedBytes(output) + bufferedBytes(batchOutput);
  }

  private static int bufferedBytes(@Nullable Output buffered) {
    return buffered == null ? 0 : buffered.getBuffer().length;
  }

  /** Returns the path at which the last encoding or decoding stopped. */
  String currentPath() {
    return path.toString();
  }

  /** Encodes a value into a payload of its own. */
  Payload write(@Nullable Object value) {
    output.reset();
    writeTo(output, value);
    return output.takePayload(fingerprints().toArray()).withCaptures(takeCaptures());
  }

  /**
   * Returns the encoded size of a value, or {@code limit} if it is larger. The limit is needed
   * because a small value that contains the same object many times can have an enormous encoding.
   * If a later part of the value is refused, returns the negated size up to that part.
   */
  long encodedSize(@Nullable Object value, long limit) {
    var counted = new AsciiOutput(new CountingStream(limit), 4_096);
    try {
      if (value != null && wroteGraph) {
        writeGraph(counted, value);
      } else {
        writeTree(counted, value);
      }
    } catch (CountingStream.LimitExceededException reached) {
      return limit;
    } catch (UnsupportedTypeException _) {
      return -counted.total();
    }
    return counted.total();
  }

  /** Returns why no value of this declared type can be encoded; empty if some may be. */
  Optional<String> checkDeclaredType(Class<?> type) {
    Optional<String> problem = classes.checkDeclaredType(type);
    return problem.isPresent() && allowsGraphs()
        ? graphs().classes().checkDeclaredType(type)
        : problem;
  }

  /** Returns the fingerprints of the application classes in the value that was written last. */
  SmallLongSet fingerprints() {
    return (wroteGraph ? graphs().classes() : classes).fingerprints();
  }

  /**
   * Returns the handles in the value that was written last. Must also be called after a failure, so
   * that they do not count for the next value.
   */
  Captures takeCaptures() {
    return collector.take((wroteGraph ? graphs().classes() : classes).wroteHashed());
  }

  /** Returns the output for batches, which is created on first use. */
  Output batchOutput() {
    if (batchOutput == null) {
      batchOutput = new AsciiOutput(BatchEncoder.capacity(maxBytes));
    }
    return batchOutput;
  }

  /** Decodes the value in these bytes, which must contain nothing else. */
  @Nullable Object read(byte[] bytes, int offset, int length) {
    startValue("value");
    input.setMessage(bytes, offset, length);
    if (length > 0 && bytes[offset] == GraphCodec.MARKER) {
      return readGraph();
    }
    Object value = kryo.readClassAndObject(input);
    if (input.remaining() > 0) {
      throw new UnsupportedTypeException("%d bytes are left over".formatted(input.remaining()));
    }
    return value;
  }

  private @Nullable Object readGraph() {
    if (allowsGraphs()) {
      return graphs().read(input);
    }
    // Reading the table names the first class that this node lacks or does not allow.
    var _ = GraphNode.readAll(input, classes);
    throw new UnsupportedTypeException(
        "is nested too deeply or has a cycle, which only nodes with cusinart.code.shipping accept; flatten it");
  }

  /** Encodes a value into {@code target}, which must keep its bytes in memory. */
  void writeTo(Output target, @Nullable Object value) {
    int start = target.position();
    try {
      writeTree(target, value);
    } catch (UnsupportedTypeException refused) {
      if (value == null || !allowsGraphs()) {
        throw refused;
      }
      target.setPosition(start);
      writeGraph(target, value);
    }
  }

  /** Encodes a value again in its format, because a tree would lose the identities of a graph. */
  void writeAgain(Output target, Object value, Payload original) {
    if (GraphCodec.isGraph(original)) {
      writeGraph(target, value);
    } else {
      writeTree(target, value);
    }
  }

  /** Returns the table of a graph, without creating its objects. */
  List<GraphNode> readTable(Payload graph) {
    input.setMessage(graph.array(), graph.offset(), graph.size());
    return graphs().readTable(input);
  }

  /** Encodes one more element of a list, without committing it. */
  void append(OpenList list, @Nullable Object element) {
    wroteGraph = list.graph != null;
    startValue("ArrayList");
    if (list.graph != null) {
      graphs().append(list, list.graph, element);
    } else {
      classes.resume(list);
      path.enter(list.count());
      kryo.writeClassAndObject(list.elements.output, element);
    }
  }

  /** Returns whether a value that is refused as a tree may be encoded as a graph. */
  boolean allowsGraphs() {
    return policy.hasApplicationClasses() || allowsBuild.getAsBoolean();
  }

  /** Applies a change of the allowed classes. Must not be called while a list is open. */
  void refreshPolicy() {
    if (graphs != null
        && policy.hasApplicationClasses()
        && graphs.classes().isForShippedBuild() != allowsBuild.getAsBoolean()) {
      graphs = null;
      wroteGraph = false;
    }
  }

  private void writeGraph(Output target, Object value) {
    wroteGraph = true;
    path.reset(rootName(value.getClass()));
    graphs().write(target, value);
  }

  private GraphCodec graphs() {
    if (graphs == null) {
      boolean ofBuild = !policy.hasApplicationClasses() || allowsBuild.getAsBoolean();
      graphs =
          new GraphCodec(
              ofBuild ? policy.forShippedBuild() : policy.forApplication(),
              serializers,
              path,
              schemas,
              kryo,
              kept);
    }
    return graphs;
  }

  private void writeTree(Output target, @Nullable Object value) {
    wroteGraph = false;
    startValue(value == null ? "null" : rootName(value.getClass()));
    kryo.writeClassAndObject(target, value);
  }

  // Resets Kryo, which after an error may still be in the middle of an object graph.
  private void startValue(String root) {
    kryo.reset();
    path.reset(root);
  }

  private static String rootName(Class<?> type) {
    String simple = type.getSimpleName();
    return ClassPolicy.isLambda(type) || simple.isEmpty() ? "value" : simple;
  }

  /** A stream that discards its bytes and throws an exception when they exceed a limit. */
  private static final class CountingStream extends OutputStream {

    private long remaining;

    CountingStream(long limit) {
      this.remaining = limit;
    }

    @Override
    public void write(int b) {
      addBytes(1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      addBytes(length);
    }

    private void addBytes(int length) {
      remaining -= length;
      if (remaining < 0) {
        throw new LimitExceededException();
      }
    }

    /** Thrown when the limit is exceeded. Has no stack trace. */
    private static final class LimitExceededException extends RuntimeException {
      private static final long serialVersionUID = 1L;

      LimitExceededException() {
        super(null, null, false, false);
      }
    }
  }
}
