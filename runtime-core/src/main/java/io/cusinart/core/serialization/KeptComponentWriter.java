package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.schemas.UnknownComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the unknown components that the records of one value keep. A value has one schema for each
 * class, so the other records of such a class get default values. Not thread-safe.
 */
final class KeptComponentWriter {

  private final Map<Object, List<UnknownComponent>> kept;
  private final Set<Object> written = Collections.newSetFromMap(new IdentityHashMap<>());

  /** The parts that follow the own components of each class. */
  private final Map<Class<?>, List<ClassSchema.Part>> extensions = new HashMap<>();

  /**
   * Creates the writer of a value.
   *
   * @throws RuntimeFailure.Invalid if two records of a class disagree on the type of a component
   */
  KeptComponentWriter(Map<Object, List<UnknownComponent>> kept) {
    this.kept = kept;
    var byClass = new HashMap<Class<?>, List<UnknownComponent>>();
    kept.forEach((value, components) ->
        byClass.computeIfAbsent(value.getClass(), _ -> new ArrayList<>()).addAll(components));
    byClass.forEach((type, components) -> extensions.put(type, partsOf(components)));
  }

  private static List<ClassSchema.Part> partsOf(List<UnknownComponent> components) {
    components.sort(
        Comparator.comparingLong(UnknownComponent::origin).thenComparing(UnknownComponent::name));
    var types = new HashMap<String, String>();
    var parts = new LinkedHashSet<ClassSchema.Part>();
    for (UnknownComponent each : components) {
      String type = types.putIfAbsent(each.name(), each.type());
      if (type == null) {
        parts.add(ClassSchema.Part.markerOf(each.origin()));
        parts.add(new ClassSchema.Part(each.name(), each.type()));
      } else if (!type.equals(each.type())) {
        throw new RuntimeFailure.Invalid(
            "the component %s is stored both as %s and as %s"
                .formatted(each.name(), type, each.type()));
      }
    }
    return List.copyOf(parts);
  }

  /** Returns the schema of a class with its kept components; null if it has none. */
  SchemaResolver.@Nullable StoredSchema schemaOf(Class<?> type) {
    List<ClassSchema.Part> extension = extensions.get(type);
    if (extension == null) {
      return null;
    }
    ClassSchema own = ClassSchema.of(type);
    String text =
        new ClassSchema(
                own.kind(), Stream.concat(own.parts().stream(), extension.stream()).toList())
            .text();
    UUID hash =
        UUID.nameUUIDFromBytes((ClassFingerprint.of(type) + text).getBytes(StandardCharsets.UTF_8));
    return new SchemaResolver.StoredSchema(
        hash.getMostSignificantBits() ^ hash.getLeastSignificantBits(), text);
  }

  void write(Kryo kryo, Output output, Object value, WireClasses classes, ObjectPath path) {
    written.add(value);
    var values = new HashMap<String, @Nullable Object>();
    kept.getOrDefault(value, List.of()).forEach(each -> values.put(each.name(), each.value()));
    for (ClassSchema.Part part : extensions.getOrDefault(value.getClass(), List.of())) {
      path.enter(part.name());
      part.serializer(classes)
          .write(kryo, output, values.getOrDefault(part.name(), part.defaultValue()));
      path.leave();
    }
  }

  /** Fails if a record was not written itself, for example because an accessor has copied it. */
  void requireAllWritten() {
    if (!written.containsAll(kept.keySet())) {
      throw new RuntimeFailure.Invalid("a record is replaced while it is encoded");
    }
  }
}
