package io.cusinart.core.records;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/** Maps one value to a tree. Not thread-safe. */
final class TreeWriter {

  /** Ends the traversal of a cycle, and leaves every reader enough stack. */
  private static final int MAX_DEPTH = 300;

  private final UnknownComponents unknown;
  private final ComponentTypes types = new ComponentTypes(Map.of());
  private boolean extended;

  TreeWriter(UnknownComponents unknown) {
    this.unknown = unknown;
  }

  /** Returns true if a type tag or a map with composite keys has been written. */
  boolean isExtended() {
    return extended;
  }

  /** Returns the types of the scalars that have been written from values. */
  ComponentTypes types() {
    return types;
  }

  @Nullable Object write(@Nullable Object value, JavaType declared, ValuePath path) {
    if (value == null) {
      return TypeNames.isOptional(declared) ? tagged(TypeNames.NULL, null) : null;
    }
    if (path.depth() > MAX_DEPTH) {
      throw new RecordMappingException(path, "is cyclic or nested deeper than " + MAX_DEPTH);
    }
    Class<?> raw = declared.getRawClass();
    if ((value instanceof Collection || value instanceof Map) && TypeNames.isJdk(raw)) {
      return writeContainer(value, declared, path);
    }
    Class<?> actual = TypeNames.classOf(value);
    if (!needsTag(value, actual, raw)) {
      return writeUntagged(value, declared, path);
    }
    String name = TypeNames.nameOf(actual, raw);
    Object node = writeUntagged(value, TypeNames.specialize(declared, actual), path);
    if (ObjectShape.of(actual).isPresent() && node instanceof Map<?, ?> components) {
      Map<Object, @Nullable Object> variant = tag(name);
      variant.putAll(components);
      return variant;
    }
    return tagged(name, node);
  }

  private static boolean needsTag(Object value, Class<?> actual, Class<?> declared) {
    if (actual.isAssignableFrom(LeafValues.boxed(declared)) || ObjectShape.isCustomized(declared)) {
      return false;
    }
    return switch (value) {
      case String _, Boolean _, Integer _, Double _, Float _, BigDecimal _, byte[] _ -> false;
      case Long number -> number == number.intValue(); // A small one is parsed as an Integer.
      case Path _, Charset _, TimeZone _, Calendar _, InetAddress _, ByteBuffer _ ->
          declared == Object.class;
      default -> !declared.isArray();
    };
  }

  private @Nullable Object writeUntagged(Object value, JavaType type, ValuePath path) {
    return switch (value) {
      case Optional<?> optional ->
          optional.isEmpty() ? null : write(optional.get(), type.containedTypeOrUnknown(0), path);
      case Object[] array -> writeElements(Arrays.asList(array), type, path);
      case Map.Entry<?, ?> entry when TypeNames.isJdk(type.getRawClass()) ->
          writeEntries(Collections.singletonMap(entry.getKey(), entry.getValue()), type, path);
      default -> {
        Optional<ObjectShape> shape = ObjectShape.of(value.getClass());
        if (shape.isPresent()) {
          yield writeObject(value, shape.get(), type, path);
        }
        types.add(value, path);
        yield LeafValues.write(value, type);
      }
    };
  }

  private Object writeObject(Object value, ObjectShape shape, JavaType type, ValuePath path) {
    var node = new LinkedHashMap<Object, @Nullable Object>();
    for (ObjectShape.Component each : shape.components()) {
      node.put(
          each.name(), write(each.valueIn(value), each.typeIn(type), path.component(each.name())));
    }
    node.putAll(unknown.onWrite(value, path));
    return node;
  }

  private Object writeContainer(Object value, JavaType declared, ValuePath path) {
    Object node =
        value instanceof Map<?, ?> map
            ? writeEntries(map, declared, path)
            : writeElements((Collection<?>) value, declared, path);
    Class<?> actual = Containers.classOf(value);
    Object order = writeComparator(Containers.comparatorOf(value), path);
    boolean implied =
        Containers.isContainer(declared.getRawClass())
            ? (value instanceof Set) == declared.isTypeOrSubTypeOf(Set.class)
                && (value instanceof PriorityQueue) == declared.hasRawClass(PriorityQueue.class)
            : actual == (node instanceof Map ? LinkedHashMap.class : ArrayList.class);
    if (implied && order == null) {
      return node;
    }
    Map<Object, @Nullable Object> wrapper = tagged(actual.getName(), node);
    wrapper.put(TypeNames.ORDER, order);
    return wrapper;
  }

  /** Omits a lambda, whose name changes between builds. The record's constructor may restore it. */
  private @Nullable Object writeComparator(@Nullable Object comparator, ValuePath path) {
    return switch (comparator) {
      case null -> null;
      case Record _, Enum<?> _ when !TypeNames.isJdk(comparator.getClass()) ->
          write(comparator, TypeFactory.unknownType(), path.component("comparator"));
      default -> Containers.StandardOrder.of(comparator).orElse(null);
    };
  }

  private Object writeElements(Collection<?> elements, JavaType type, ValuePath path) {
    var node = new ArrayList<@Nullable Object>(elements.size());
    for (Object each : elements) {
      node.add(write(each, Containers.elementType(type), path.index(node.size())));
    }
    return node;
  }

  /** Writes a CBOR map if all keys can be parsed from text, and otherwise a list of pairs. */
  private Object writeEntries(Map<?, ?> map, JavaType type, ValuePath path) {
    JavaType keyType = type.containedTypeOrUnknown(0);
    JavaType valueType = type.containedTypeOrUnknown(1);
    if (hasTextualKeys(map, keyType)) {
      var node = new LinkedHashMap<Object, @Nullable Object>();
      map.forEach(
          (key, value) -> node.put(LeafValues.nameOf(key), write(value, valueType, path.key(key))));
      return node;
    }
    extended = true;
    var pairs = new ArrayList<Object>();
    map.forEach((key, value) ->
        pairs.add(
            Arrays.asList(
                write(key, keyType, path.index(pairs.size())),
                write(value, valueType, path.key(key)))));
    return pairs;
  }

  private static boolean hasTextualKeys(Map<?, ?> map, JavaType keyType) {
    List<String> names = map.keySet().stream().map(LeafValues::nameOf).toList();
    try {
      return !names.contains(TypeNames.TYPE)
          && LeafValues.parseKeys(names, keyType).equals(new ArrayList<>(map.keySet()));
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private Map<Object, @Nullable Object> tagged(String type, @Nullable Object node) {
    Map<Object, @Nullable Object> wrapper = tag(type);
    wrapper.put(TypeNames.VALUE, node);
    return wrapper;
  }

  private Map<Object, @Nullable Object> tag(String type) {
    extended = true;
    var node = new LinkedHashMap<Object, @Nullable Object>();
    node.put(TypeNames.TYPE, type);
    return node;
  }
}
