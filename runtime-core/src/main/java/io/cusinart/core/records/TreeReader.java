package io.cusinart.core.records;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.cusinart.core.records.plain.RenameListener;
import java.lang.reflect.Array;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maps a tree to a value of a declared type. Not thread-safe. */
final class TreeReader {

  private final Class<?> defaultClass;
  private final @Nullable UnknownComponents unknown;
  private final @Nullable RenameListener renames;

  /**
   * Creates a reader.
   *
   * @param defaultClass the class of a root that has no type tag and matches no variant
   * @param unknown collects the components that the classes lack; null to ignore them
   */
  TreeReader(Class<?> defaultClass, @Nullable UnknownComponents unknown) {
    this(defaultClass, unknown, null);
  }

  TreeReader(
      Class<?> defaultClass,
      @Nullable UnknownComponents unknown,
      @Nullable RenameListener renames) {
    this.renames = renames;
    this.defaultClass = defaultClass;
    this.unknown = unknown;
  }

  @Nullable Object read(@Nullable Object node, JavaType declared, ValuePath path) {
    try {
      return node instanceof Map<?, ?> map
              && map.get(TypeNames.TYPE) instanceof String tag
              && isTag(tag, declared)
          ? readTagged(map, tag, declared, path)
          : readUntagged(node, infer(node, declared, path), null, path);
    } catch (RecordMappingException nested) {
      throw nested;
    } catch (ReflectiveOperationException | RuntimeException failed) {
      // Collections call the application's hashCode and compareTo.
      throw new RecordMappingException(path, LeafValues.mismatch(node, declared), failed);
    }
  }

  /** Returns false for an entry of the application's own map or tree that only looks like a tag. */
  private static boolean isTag(String text, JavaType declared) {
    return declared.isMapLikeType()
        ? text.startsWith("java.util.")
        : !JsonNode.class.isAssignableFrom(declared.getRawClass());
  }

  private @Nullable Object readTagged(Map<?, ?> node, String tag, JavaType declared, ValuePath path)
      throws ReflectiveOperationException {
    if (tag.equals(TypeNames.NULL)) {
      return null;
    }
    if (declared.hasRawClass(Optional.class)) {
      return readUntagged(node, declared, null, path); // The tag belongs to the content.
    }
    Class<?> actual =
        TypeNames.resolve(tag, declared.getRawClass(), defaultClass.getClassLoader(), path);
    Object order = node.get(TypeNames.ORDER);
    Object comparator =
        order instanceof String name
            ? Containers.StandardOrder.valueOf(name).comparator()
            : read(order, TypeFactory.unknownType(), path.component("comparator"));
    Object content = node.containsKey(TypeNames.VALUE) ? node.get(TypeNames.VALUE) : node;
    return readUntagged(content, TypeNames.specialize(declared, actual), comparator, path);
  }

  /** Finds the variant of an untagged record, which was stored before its type became sealed. */
  private JavaType infer(@Nullable Object node, JavaType declared, ValuePath path) {
    Class<?> raw = declared.getRawClass();
    if (!declared.isAbstract() || TypeNames.isJdk(raw)) {
      return declared;
    }
    Set<?> names = node instanceof Map<?, ?> map ? map.keySet() : Set.of(TypeNames.VALUE);
    List<Class<?>> matching =
        TypeNames.variantsOf(raw).stream()
            .filter(each -> ObjectShape.of(each).filter(shape -> shape.matches(names)).isPresent())
            .toList();
    if (matching.size() == 1) {
      return TypeNames.specialize(declared, matching.getFirst());
    }
    boolean isDefault = matching.isEmpty() ? !raw.isSealed() : matching.contains(defaultClass);
    if (path.depth() == 0 && isDefault) {
      return TypeNames.specialize(declared, defaultClass);
    }
    if (node instanceof Map && !ObjectShape.isCustomized(raw)) {
      throw new RecordMappingException(
          path,
          "has no %s, and its components %s identify no variant of %s"
              .formatted(TypeNames.TYPE, names, raw.getSimpleName()));
    }
    return declared;
  }

  private @Nullable Object readUntagged(
      @Nullable Object node, JavaType type, @Nullable Object comparator, ValuePath path)
      throws ReflectiveOperationException {
    Class<?> raw = type.getRawClass();
    if (node == null) {
      if (type.isPrimitive() && unknown != null) {
        throw new RecordMappingException(path, LeafValues.mismatch(null, type));
      }
      return defaultOf(type);
    }
    if (raw == Optional.class && !(node instanceof Optional)) {
      return Optional.ofNullable(read(node, type.containedTypeOrUnknown(0), path));
    }
    if (TypeNames.isJdk(raw) && type.isTypeOrSubTypeOf(Map.Entry.class)) {
      Map.Entry<?, ?> entry =
          readEntries(node, type, new LinkedHashMap<>(), path).entrySet().iterator().next();
      return raw == AbstractMap.SimpleImmutableEntry.class
          ? new AbstractMap.SimpleImmutableEntry<>(entry)
          : new AbstractMap.SimpleEntry<>(entry);
    }
    boolean container = Containers.isContainer(raw) || raw.isInstance(node);
    if (container && (type.isMapLikeType() || (node instanceof Map && raw.isInstance(node)))) {
      return readEntries(node, type, Containers.newMap(type, comparator), path);
    }
    Optional<ObjectShape> shape = ObjectShape.of(raw);
    return switch (node) {
      case Collection<?> list when container ->
          readElements(list, type, Containers.newCollection(type, comparator), path);
      case List<?> list when raw.isArray() -> readArray(list, type.getContentType(), path);
      case Map<?, ?> map when shape.isPresent() -> readObject(map, shape.get(), type, path);
      default -> readLeaf(node, type, path);
    };
  }

  private static @Nullable Object defaultOf(JavaType type) {
    if (type.hasRawClass(Optional.class)) {
      return Optional.empty();
    }
    if (TypeNames.isOptional(type)) {
      return CborMapper.INSTANCE.convertValue(null, type.getRawClass());
    }
    return type.isPrimitive() ? ClassUtil.defaultValue(type.getRawClass()) : null;
  }

  private Object readLeaf(Object node, JavaType type, ValuePath path) {
    Object value = LeafValues.read(node, type, path);
    if (unknown != null) {
      unknown.storedTypes().requireFits(node, value, path);
      if (!TypeNames.isJdk(value.getClass()) && !value.getClass().isInstance(node)) {
        unknown.onReadByJackson(new TypedLeaf(value, type), node, path);
      }
    }
    return value;
  }

  private Object readObject(Map<?, ?> node, ObjectShape shape, JavaType type, ValuePath path) {
    var rest = new LinkedHashMap<Object, @Nullable Object>(node);
    rest.remove(TypeNames.TYPE);
    var missing = new ArrayList<String>();
    @Nullable Object[] values = new Object[shape.components().size()];
    for (int i = 0; i < values.length; i++) {
      ObjectShape.Component each = shape.components().get(i);
      Optional<String> stored =
          rest.containsKey(each.name())
              ? Optional.of(each.name())
              : each.names().stream().filter(rest::containsKey).findFirst();
      if (stored.isPresent()) {
        if (unknown != null && !stored.get().equals(each.name())) {
          unknown.storedTypes().include(each.name(), unknown.storedTypes(), stored.get());
        }
        values[i] = read(rest.remove(stored.get()), each.typeIn(type), path.component(each.name()));
      } else {
        values[i] = defaultOf(each.typeIn(type));
        missing.add(each.name());
      }
    }
    if (renames != null && !rest.isEmpty() && !missing.isEmpty()) {
      renames.onPossibleRename(type.getRawClass(), rest.keySet(), missing);
    }
    try {
      Object value = shape.create(values, missing);
      if (unknown != null) {
        unknown.onRead(value, rest, missing, path);
      }
      return value;
    } catch (ReflectiveOperationException failed) {
      String context = missing.isEmpty() ? "" : "no value is stored for " + missing + ", and ";
      throw new RecordMappingException(path, context + "the constructor failed", failed);
    }
  }

  private Object readArray(List<?> node, JavaType elementType, ValuePath path) {
    Object array = Array.newInstance(elementType.getRawClass(), node.size());
    for (int i = 0; i < node.size(); i++) {
      Array.set(array, i, read(node.get(i), elementType, path.index(i)));
    }
    return array;
  }

  private Object readElements(
      Collection<?> node, JavaType type, Collection<@Nullable Object> target, ValuePath path) {
    for (Object each : node) {
      target.add(read(each, Containers.elementType(type), path.index(target.size())));
    }
    requireDistinct(node.size(), target.size(), path);
    return target;
  }

  private Map<?, ?> readEntries(
      Object node, JavaType type, Map<@Nullable Object, @Nullable Object> target, ValuePath path) {
    JavaType keyType = type.containedTypeOrUnknown(0);
    var keys = new ArrayList<@Nullable Object>();
    var values = new ArrayList<@Nullable Object>();
    if (node instanceof Map<?, ?> map) {
      keys.addAll(LeafValues.parseKeys(map.keySet(), keyType));
      values.addAll(map.values());
      requireSameNames(map.keySet(), keys, keyType, path);
    } else {
      for (Object each : (List<?>) node) {
        if (!(each instanceof List<?> pair) || pair.size() != 2) {
          throw new RecordMappingException(path, LeafValues.mismatch(node, type));
        }
        keys.add(read(pair.getFirst(), keyType, path.index(keys.size())));
        values.add(pair.getLast());
      }
    }
    for (int i = 0; i < keys.size(); i++) {
      target.put(
          keys.get(i), read(values.get(i), type.containedTypeOrUnknown(1), path.key(keys.get(i))));
    }
    requireDistinct(values.size(), target.size(), path);
    return target;
  }

  /** Leaves names that were parsed as one key to {@link #requireDistinct}. */
  private static void requireSameNames(
      Set<?> names, List<?> keys, JavaType keyType, ValuePath path) {
    Iterator<?> parsed = keys.iterator();
    for (Object name : names.size() == keys.size() ? names : Set.of()) {
      if (!LeafValues.isNameOf(parsed.next(), name)) {
        throw new RecordMappingException(path.key(name), LeafValues.mismatch(name, keyType));
      }
    }
  }

  private void requireDistinct(int stored, int distinct, ValuePath path) {
    if (distinct != stored && unknown != null) {
      throw new RecordMappingException(
          path, "only " + distinct + " of " + stored + " stored elements are distinct");
    }
  }
}
