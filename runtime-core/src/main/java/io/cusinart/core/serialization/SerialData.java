package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The output of one call of {@code writeObject} or {@code writeExternal}. Immutable by convention.
 *
 * @param fields the serializable fields by name; empty if they were not written
 * @param bytes the primitive values, in the format of {@link java.io.DataOutput}
 * @param objects the other objects in their order
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record SerialData(
    Map<String, @Nullable Object> fields, byte[] bytes, List<@Nullable Object> objects) {

  private static final ComponentSerializer UNDECLARED = new ComponentSerializer(Object.class);

  /** Writes the data of a class whose fields have these declared types. */
  void write(Kryo kryo, Output output, ObjectPath path, Map<String, ComponentSerializer> declared) {
    output.writeVarInt(fields.size(), true);
    fields.forEach((name, value) -> {
      output.writeString(name);
      path.enter(name);
      declared.getOrDefault(name, UNDECLARED).write(kryo, output, value);
      path.leave();
    });
    output.writeVarInt(bytes.length, true);
    output.writeBytes(bytes);
    output.writeVarInt(objects.size(), true);
    for (int i = 0; i < objects.size(); i++) {
      path.enter(i);
      kryo.writeClassAndObject(output, objects.get(i));
      path.leave();
    }
  }

  static SerialData read(Kryo kryo, Input input) {
    var fields = new LinkedHashMap<String, @Nullable Object>();
    for (int left = input.readVarInt(true); left > 0; left--) {
      fields.put(input.readString(), kryo.readClassAndObject(input));
    }
    byte[] bytes = input.readBytes(input.readVarInt(true));
    var objects = new ArrayList<@Nullable Object>();
    for (int left = input.readVarInt(true); left > 0; left--) {
      objects.add(kryo.readClassAndObject(input));
    }
    return new SerialData(fields, bytes, objects);
  }
}
