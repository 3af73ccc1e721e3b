package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.io.Output;
import io.cusinart.core.serialization.GenericValue.MissingClass;
import io.cusinart.core.serialization.schemas.EditedLambdas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A table of the application's class names in a message. Each name is written once, together with
 * the {@link ClassFingerprint} of its class.
 *
 * <pre>
 * name := index [fingerprint string]    the bracketed part only if index = number of names so far
 * </pre>
 *
 * <p>Names make up most of the size of a small value, so each is encoded only once, and the bytes
 * are copied afterwards. When reading, the fingerprint leads to a class that was read before; if
 * the bytes of its name match too, no further check is needed, because only names that have passed
 * every check are remembered. Not thread-safe.
 */
final class ClassNames {

  private final ApplicationClasses classes;
  private final ToLongFunction<Class<?>> fingerprintOf;
  private final SchemaResolver schemas;
  private final Predicate<Class<?>> mayBeEdited;
  private final Map<Class<?>, Name> byClass = new HashMap<>();
  private final Map<Long, Name> byFingerprint = new HashMap<>();
  private final List<Name> read = new ArrayList<>();
  private final List<Name> ownWritten = new ArrayList<>();
  private List<Name> written = ownWritten;
  private long message;
  private @Nullable MissingClass lastMissing;

  ClassNames(
      ApplicationClasses classes, ToLongFunction<Class<?>> fingerprintOf, SchemaResolver schemas) {
    this(classes, fingerprintOf, schemas, _ -> false);
  }

  private ClassNames(
      ApplicationClasses classes,
      ToLongFunction<Class<?>> fingerprintOf,
      SchemaResolver schemas,
      Predicate<Class<?>> mayBeEdited) {
    this.mayBeEdited = mayBeEdited;
    this.schemas = schemas;
    this.classes = classes;
    this.fingerprintOf = fingerprintOf;
  }

  /** Returns a table of the classes that declare lambdas. Only a replay reads another version. */
  static ClassNames ofCapturingClasses(ApplicationClasses classes) {
    return new ClassNames(
        classes, ClassFingerprint::ofFile, new SchemaResolver(), EditedLambdas::areAcceptedFor);
  }

  /** The encoded name of a class and its index in the message that it was last written to. */
  static final class Name {
    private final Class<?> type;
    private final long fingerprint;
    private final byte[] bytes;
    private final @Nullable MissingClass missing;
    private long message;
    private int index;

    private Name(Class<?> type, long fingerprint) {
      this(type, fingerprint, type.getName(), null);
    }

    private Name(MissingClass missing) {
      this(GenericValue.class, missing.fingerprint(), missing.name(), missing);
    }

    private Name(Class<?> type, long fingerprint, String name, @Nullable MissingClass missing) {
      this.missing = missing;
      this.type = type;
      this.fingerprint = fingerprint;
      var output = new Output(Long.BYTES + 4 * name.length() + Integer.BYTES);
      output.writeLong(fingerprint);
      output.writeString(name);
      this.bytes = output.toBytes();
    }
  }

  /** Forgets the names written and read so far, because another message begins. */
  void reset() {
    message++;
    ownWritten.clear();
    written = ownWritten;
    read.clear();
    lastMissing = null;
  }

  /** Continues an earlier message that has written these names, and adds further ones to them. */
  void resume(List<Name> earlier) {
    message++;
    written = earlier;
    for (int i = 0; i < earlier.size(); i++) {
      Name name = earlier.get(i);
      name.message = message;
      name.index = i;
    }
  }

  /**
   * Returns the encoded name of a class.
   *
   * @throws UnsupportedTypeException if the class has no fingerprint
   */
  Name of(Class<?> type) {
    return byClass.computeIfAbsent(type, each -> new Name(each, fingerprintOf.applyAsLong(each)));
  }

  /**
   * Writes a name. At its first use in the message, adds the fingerprint of its class to {@code
   * fingerprints}.
   */
  void write(Output output, Name name, SmallLongSet fingerprints) {
    if (name.message == message) {
      output.writeVarInt(name.index, true);
      return;
    }
    name.message = message;
    name.index = written.size();
    written.add(name);
    fingerprints.add(name.fingerprint);
    schemas.register(name.fingerprint, name.type);
    output.writeVarInt(name.index, true);
    SchemaResolver.StoredSchema extended = schemas.registerExtended(name.type);
    output.writeBytes(
        extended == null ? name.bytes : new Name(name.type, extended.fingerprint()).bytes);
  }

  /** Writes the name of a class that this build lacks. */
  void writeMissing(Output output, MissingClass type) {
    for (int i = 0; i < written.size(); i++) {
      MissingClass earlier = written.get(i).missing;
      if (earlier != null && earlier.name().equals(type.name())) {
        if (!earlier.schema().equals(type.schema())) {
          throw new UnsupportedTypeException("has two versions of class " + type.name());
        }
        output.writeVarInt(i, true);
        return;
      }
    }
    var name = new Name(type);
    output.writeVarInt(written.size(), true);
    output.writeBytes(name.bytes);
    written.add(name);
  }

  /**
   * Reads a name and returns its class. In an unknown component, that is {@link GenericValue} for a
   * missing record or enum.
   *
   * @param check returns why a class of this name must not be loaded, or empty if it may be
   * @throws IncompatibleClassException if this node does not have the class or has a different
   *     build
   */
  Class<?> read(GuardedInput input, Function<String, Optional<String>> check) {
    int index = input.readVarInt(true);
    if (index >= 0 && index < read.size()) {
      return typeOf(read.get(index));
    }
    if (index != read.size()) {
      throw new UnsupportedTypeException(
          "class name %d is used before it is defined".formatted(index));
    }
    long fingerprint = input.readLong();
    Name known = byFingerprint.get(fingerprint);
    Name name =
        known != null && input.skipIfNext(known.bytes, Long.BYTES)
            ? known
            : resolve(fingerprint, String.valueOf(input.readString()), check);
    if (name.missing == null) {
      schemas.register(name.fingerprint, name.type);
    }
    read.add(name);
    return typeOf(name);
  }

  private Class<?> typeOf(Name name) {
    if (name.missing != null) {
      if (!schemas.isInUnknownComponent()) {
        throw notFound(name.fingerprint, name.missing.name());
      }
      lastMissing = name.missing;
    }
    return name.type;
  }

  /** Returns the class for which {@link #read} has last returned {@link GenericValue}. */
  MissingClass lastMissing() {
    return Objects.requireNonNull(lastMissing, "missing class");
  }

  static IncompatibleClassException notFound(long fingerprint, String name) {
    return new IncompatibleClassException(fingerprint, ApplicationClasses.notFoundMessage(name));
  }

  private Name resolve(long fingerprint, String name, Function<String, Optional<String>> check) {
    Class<?> type = classes.find(name, check);
    if (type == null) {
      return schemas
          .schemaOfMissing(fingerprint)
          .map(schema -> new Name(new MissingClass(name, fingerprint, schema)))
          .orElseThrow(() -> notFound(fingerprint, name));
    }
    Name here = of(type);
    if (fingerprint != here.fingerprint
        && !schemas.resolve(fingerprint, type)
        && !mayBeEdited.test(type)) {
      ApplicationClasses.requireSupportedMembers(type);
      throw new IncompatibleClassException(
          fingerprint,
          "class %s is from another build than the sender's; run one version on every node"
              .formatted(name));
    }
    byFingerprint.put(here.fingerprint, here);
    return here;
  }
}
