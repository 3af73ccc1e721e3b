package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.core.serialization.schemas.SchemaRegistry;
import io.cusinart.core.serialization.schemas.UnknownComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Matches the classes of a stored value with their current versions, like Avro's schema resolution.
 * Between stored values it has no registry, and accepts no other version. Not thread-safe.
 */
final class SchemaResolver {

  private static final int MAX_CACHED_READERS = 256;

  /** The text of a schema, with the fingerprint that it is stored under. */
  record StoredSchema(long fingerprint, String text) {}

  private record Version(Registration current, StoredSchema stored) {}

  /** The stored schemas of the value's classes whose layout has changed. */
  private final Map<Class<?>, StoredSchema> changed = new HashMap<>();

  private final Map<Version, Registration> readers = new HashMap<>();
  private @Nullable SchemaRegistry registry;
  private @Nullable Class<?> edited;
  private @Nullable KeptComponentWriter kept;
  private @Nullable BiConsumer<Object, List<UnknownComponent>> unknown;

  /** The number of unknown components that enclose the object being read. */
  private int unknownDepth;

  void beginWrite(SchemaRegistry schemas, @Nullable KeptComponentWriter writer) {
    registry = schemas;
    kept = writer;
  }

  void beginRead(SchemaRegistry schemas, BiConsumer<Object, List<UnknownComponent>> onUnknown) {
    registry = schemas;
    unknown = onUnknown;
  }

  /** Ends a stored value, if one has begun. */
  void reset() {
    if (registry != null) {
      registry = null;
      edited = null;
      kept = null;
      unknown = null;
      unknownDepth = 0;
      changed.clear();
    }
  }

  /** Returns the class that was last found in another version. */
  Optional<Class<?>> editedClass() {
    return Optional.ofNullable(edited);
  }

  /** Records that the value contains the current version of a class. */
  void register(long fingerprint, Class<?> type) {
    if (registry != null) {
      registry.register(fingerprint, ClassSchema.textOf(type));
    }
  }

  /**
   * Prepares to read another version of a class. Returns false unless the value is a stored one.
   *
   * @throws UnsupportedTypeException if the layout of that version is unknown
   */
  boolean resolve(long fingerprint, Class<?> type) {
    if (registry == null) {
      return false;
    }
    edited = type;
    if (type.isEnum()) {
      return true; // Constants are stored by name.
    }
    if (ClassFingerprint.isNumbered(type)) {
      throw new UnsupportedTypeException("a local or anonymous class must not change");
    }
    String stored =
        registry
            .find(fingerprint)
            .orElseThrow(() -> new UnsupportedTypeException("its schema was not stored"));
    if (!stored.equals(ClassSchema.textOf(type))) {
      changed.put(type, new StoredSchema(fingerprint, stored));
    }
    return true;
  }

  /** Returns the registration that reads the value's version of a class. */
  Registration readerOf(Registration current, WireClasses classes, ObjectPath path) {
    StoredSchema stored = changed.isEmpty() ? null : changed.get(current.getType());
    if (stored == null) {
      return current;
    }
    if (readers.size() >= MAX_CACHED_READERS) {
      readers.clear();
    }
    return readers.computeIfAbsent(
        new Version(current, stored),
        _ ->
            new Registration(
                current.getType(),
                new EditedRecordReader(current, stored, classes, path),
                current.getId()));
  }

  /** Reads a component that the current version lacks, whose classes may be missing too. */
  @Nullable Object readUnknown(ComponentSerializer serializer, Kryo kryo, Input input) {
    unknownDepth++;
    Object value = serializer.read(kryo, input);
    unknownDepth--;
    return value;
  }

  boolean isInUnknownComponent() {
    return unknownDepth > 0;
  }

  /**
   * Returns the schema of a class that this build lacks; empty unless it can be read without it.
   */
  Optional<ClassSchema> schemaOfMissing(long fingerprint) {
    return registry == null || !isInUnknownComponent()
        ? Optional.empty()
        : registry
            .find(fingerprint)
            .map(ClassSchema::parse)
            .filter(schema -> schema.isRecord() || schema.isEnum());
  }

  void reportUnknown(Object value, List<UnknownComponent> components) {
    if (registry != null && unknown != null) {
      registry.reportUnknown(value.getClass(), components);
      unknown.accept(value, components);
    }
  }

  /** Registers the schema of a class with its kept components; null if the value has none. */
  @Nullable StoredSchema registerExtended(Class<?> type) {
    StoredSchema extended = kept == null ? null : kept.schemaOf(type);
    if (registry != null && extended != null) {
      registry.register(extended.fingerprint, extended.text);
    }
    return extended;
  }

  /** Writes the kept components of a record, after its own. */
  void writeKept(Kryo kryo, Output output, Object value, WireClasses classes, ObjectPath path) {
    if (kept != null) {
      kept.write(kryo, output, value, classes, path);
    }
  }
}
