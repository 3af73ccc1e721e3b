package io.cusinart.core.records;

import com.fasterxml.jackson.databind.JavaType;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Currency;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The type tags of values whose declared type does not determine their class. A variant of a sealed
 * type has its simple name, so that it can move to another package. Other tags are class names, and
 * are accepted only for records, enums, and the JDK's values and collections.
 */
final class TypeNames {

  static final String TYPE = "~type";
  static final String VALUE = "~value";
  static final String ORDER = "~order";

  /** The tag of an {@code Optional} that is null, since CBOR's null is the empty one. */
  static final String NULL = "null";

  /**
   * The JDK looks up the permitted subclasses again for each call, which every message would pay.
   */
  private static final ClassValue<List<Class<?>>> VARIANTS =
      new ClassValue<>() {
        @Override
        protected List<Class<?>> computeValue(Class<?> type) {
          return findVariants(type);
        }
      };

  private TypeNames() {}

  static boolean isJdk(Class<?> type) {
    return type.isPrimitive()
        || type.getName().startsWith("java.")
        || type.getClassLoader() == null;
  }

  static boolean isOptional(JavaType type) {
    return type.getRawClass().getName().startsWith(Optional.class.getName());
  }

  /** Returns the public class that represents a value. */
  static Class<?> classOf(Object value) {
    return switch (value) {
      case Enum<?> constant -> constant.getDeclaringClass();
      case ZoneId _ -> ZoneId.class;
      case Map.Entry<?, ?> _ when isJdk(value.getClass()) -> Map.Entry.class;
      default -> value.getClass();
    };
  }

  /** Returns the concrete classes that a sealed type permits, directly or indirectly. */
  static List<Class<?>> variantsOf(Class<?> type) {
    return VARIANTS.get(type);
  }

  private static List<Class<?>> findVariants(Class<?> type) {
    var variants = new LinkedHashSet<Class<?>>();
    if (type.isEnum() || !Modifier.isAbstract(type.getModifiers())) {
      variants.add(type);
    }
    if (type.isSealed() && !type.isEnum()) {
      for (Class<?> each : type.getPermittedSubclasses()) {
        variants.addAll(variantsOf(each));
      }
    }
    return List.copyOf(variants);
  }

  static String nameOf(Class<?> type, Class<?> declared) {
    return variantsNamed(type.getSimpleName(), declared).equals(List.of(type))
        ? type.getSimpleName()
        : type.getName();
  }

  private static List<Class<?>> variantsNamed(String name, Class<?> declared) {
    var named = new ArrayList<Class<?>>(1);
    for (Class<?> each : variantsOf(declared)) {
      if (each.getSimpleName().equals(name) || each.getName().equals(name)) {
        named.add(each);
      }
    }
    return named;
  }

  /** Returns the class of a tag. Initializes no class. */
  static Class<?> resolve(
      String name, Class<?> declared, @Nullable ClassLoader loader, ValuePath path) {
    List<Class<?>> variants = variantsNamed(name, declared);
    if (variants.size() == 1) {
      return variants.getFirst();
    }
    return load(name, loader)
        .or(() -> load(name, Thread.currentThread().getContextClassLoader()))
        .filter(type -> LeafValues.boxed(declared).isAssignableFrom(type) && mayBeNamed(type))
        .orElseThrow(() ->
            new RecordMappingException(
                path,
                "%s is not a known record, enum or value of the type %s"
                    .formatted(name, declared.getSimpleName())));
  }

  private static Optional<Class<?>> load(String name, @Nullable ClassLoader loader) {
    try {
      return Optional.of(Class.forName(name, false, loader));
    } catch (ClassNotFoundException | NoClassDefFoundError _) {
      return Optional.empty();
    }
  }

  private static boolean mayBeNamed(Class<?> type) {
    if (type.isArray()) {
      Class<?> element = type.getComponentType();
      return element.isPrimitive()
          || element.isSealed()
          || element == Object.class
          || mayBeNamed(element);
    }
    return type.isEnum()
        || (type.isRecord() && !isJdk(type))
        || Containers.isContainer(type)
        || type.getPackageName().equals("java.time")
        || type.getName().startsWith(Optional.class.getName())
        || (isJdk(type) && Number.class.isAssignableFrom(type))
        || List.of(
                String.class,
                Boolean.class,
                Character.class,
                UUID.class,
                URI.class,
                Locale.class,
                Currency.class,
                Date.class,
                BitSet.class,
                Map.Entry.class)
            .contains(type);
  }

  /** Returns a subclass with the type arguments that follow from the declared type. */
  static JavaType specialize(JavaType declared, Class<?> type) {
    return declared.hasGenericTypes() && declared.isTypeOrSuperTypeOf(type)
        ? LeafValues.TYPES.constructSpecializedType(declared, type, true)
        : LeafValues.TYPES.constructType(type);
  }
}
