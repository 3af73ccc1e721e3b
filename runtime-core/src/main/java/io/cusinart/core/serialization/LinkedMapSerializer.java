package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Serializes a {@link LinkedHashMap} like any other map. If it is in access order, {@link
 * #ACCESS_ORDER} is written first, where the size is expected. A node that does not know this
 * marker therefore reports an error instead of reading a different map.
 */
// Suppresses warnings: the concrete class is needed, because only LinkedHashMap has an access
// order, and the eldest key is deliberately compared by identity.
@SuppressWarnings({"NonApiType", "ReferenceEquality"})
final class LinkedMapSerializer extends Serializer<Object> {

  private static final int ACCESS_ORDER = -1;
  private static final float LOAD_FACTOR = 0.75f;

  private final GuardedMapSerializer inserted;
  private final GuardedMapSerializer accessed;

  LinkedMapSerializer(ObjectPath path) {
    inserted = new GuardedMapSerializer(path, value -> (Map<?, ?>) value, JdkRegistry::linkedMap);
    accessed =
        new GuardedMapSerializer(
            path,
            value -> (Map<?, ?>) value,
            (keys, values) ->
                JdkRegistry.fill(new LinkedHashMap<>(16, LOAD_FACTOR, true), keys, values));
  }

  @Override
  public void write(Kryo kryo, Output output, Object value) {
    if (value instanceof LinkedHashMap<?, ?> map && isInAccessOrder(map)) {
      output.writeVarInt(ACCESS_ORDER, true);
    }
    inserted.write(kryo, output, value);
  }

  @Override
  public Object read(Kryo kryo, Input input, Class<? extends Object> type) {
    int start = input.position();
    if (input.readVarInt(true) == ACCESS_ORDER) {
      return accessed.read(kryo, input, type);
    }
    input.setPosition(start);
    return inserted.read(kryo, input, type);
  }

  /**
   * Tests if a map is in access order. The class has no accessor for that, so the eldest entry is
   * looked up: in access order it moves to the end. In that case all other entries are looked up as
   * well, which restores the order. Other maps are not changed.
   */
  static boolean isInAccessOrder(LinkedHashMap<?, ?> map) {
    if (map.size() < 2) {
      return isInAccessOrderByACopy(map);
    }
    Object eldest = map.sequencedKeySet().getFirst();
    map.get(eldest);
    if (map.sequencedKeySet().getFirst() == eldest) {
      return false;
    }
    var others = new ArrayList<Object>(map.keySet());
    others.subList(0, others.size() - 1).forEach(map::get);
    return true;
  }

  @SuppressWarnings("unchecked") // the copy is private to this method
  private static boolean isInAccessOrderByACopy(LinkedHashMap<?, ?> map) {
    var copy = (LinkedHashMap<Object, Object>) map.clone();
    copy.clear();
    copy.put(1, 1);
    copy.put(2, 2);
    copy.get(1);
    return copy.firstEntry().getKey().equals(2);
  }
}
