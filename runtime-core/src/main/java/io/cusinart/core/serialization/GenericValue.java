package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record or enum constant of a class that this build lacks, like Avro's generic record. It occurs
 * only in the unknown components of a stored tree.
 *
 * @param parts the components of a record, or the name of a constant
 */
record GenericValue(MissingClass type, List<@Nullable Object> parts) {

  /** A version of a class that is known only by its stored schema. */
  record MissingClass(String name, long fingerprint, ClassSchema schema) {}

  /** Serializes generic values exactly as their own classes do. Not thread-safe. */
  static final class GenericSerializer extends Serializer<GenericValue> {

    private final WireClasses classes;
    private final ClassNames names;
    private final ObjectPath path;

    GenericSerializer(WireClasses classes, ClassNames names, ObjectPath path) {
      this.classes = classes;
      this.names = names;
      this.path = path;
    }

    /** Also writes the name of the class, which only the value knows. */
    @Override
    public void write(Kryo kryo, Output output, GenericValue value) {
      if (kryo instanceof GraphCodec.InterceptingKryo) {
        throw new UnsupportedTypeException(ApplicationClasses.notFoundMessage(value.type.name));
      }
      names.writeMissing(output, value.type);
      if (value.type.schema.isEnum()) {
        output.writeString((String) value.parts.getFirst());
      }
      int index = 0;
      for (ClassSchema.Part part : value.type.schema.parts()) {
        path.enter(part.name());
        part.serializer(classes).write(kryo, output, value.parts.get(index++));
        path.leave();
      }
    }

    @Override
    public GenericValue read(Kryo kryo, Input input, Class<? extends GenericValue> ignored) {
      MissingClass type = names.lastMissing();
      var parts = new ArrayList<@Nullable Object>();
      if (type.schema.isEnum()) {
        parts.add(input.readString());
      }
      for (ClassSchema.Part part : type.schema.parts()) {
        path.enter(part.name());
        parts.add(part.serializer(classes).read(kryo, input));
        path.leave();
      }
      return new GenericValue(type, parts);
    }
  }
}
