package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Registration;
import io.cusinart.core.internal.schemas.SchemaRegistry;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Matches the classes of a stored value with their current versions, like Avro's schema resolution.
 * Between stored values it has no registry, and accepts no other version. Not thread-safe.
 */
final class SchemaResolver {

  private static final int MAX_CACHED_READERS = 256;

  private record Version(Registration current, String storedSchema) {}

  /** The stored schemas of the value's classes whose layout has changed. */
  private final Map<Class<?>, String> changed = new HashMap<>();

  private final Map<Version, Registration> readers = new HashMap<>();
  private @Nullable SchemaRegistry registry;
  private @Nullable Class<?> edited;

  /** Begins a stored value. */
  void useRegistry(SchemaRegistry schemas) {
    registry = schemas;
  }

  /** Ends a stored value, if one has begun. */
  void reset() {
    if (registry != null) {
      registry = null;
      edited = null;
      changed.clear();
    }
  }

  /** Returns the class that was last found in another version. */
  Optional<Class<?>> editedClass() {
    return Optional.ofNullable(edited);
  }

  /** Records that the value contains the current version of a class. */
  void register(long fingerprint, Class<?> type) {
    if (registry != null && !type.isEnum()) {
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
      changed.put(type, stored);
    }
    return true;
  }

  /** Returns the registration that reads the value's version of a class. */
  Registration readerOf(Registration current, WireClasses classes, ObjectPath path) {
    String stored = changed.isEmpty() ? null : changed.get(current.getType());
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
                new EditedRecordReader(current, ClassSchema.parse(stored), classes, path),
                current.getId()));
  }
}
