package io.cusinart.core.records;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The components of a record, or the fields of a plain class with a no-argument constructor.
 * Methods play no part. Immutable.
 */
record ObjectShape(Constructor<?> constructor, List<Component> components) {

  private static final ClassValue<Optional<ObjectShape>> SHAPES =
      new ClassValue<>() {
        @Override
        protected Optional<ObjectShape> computeValue(Class<?> type) {
          return TypeNames.isJdk(type) || isCustomized(type) ? Optional.empty() : inspect(type);
        }
      };

  private static final ClassValue<Boolean> CUSTOMIZED =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return Stream.concat(
                  Stream.of(type), ClassUtil.findRawSuperTypes(type, null, false).stream())
              .filter(each -> !TypeNames.isJdk(each))
              .anyMatch(ObjectShape::declaresMapping);
        }
      };

  /** A component with its stored name, followed by the aliases under which it is also read. */
  record Component(Field field, List<String> names) {

    static Component of(Field field) {
      field.setAccessible(true);
      JsonProperty property = field.getAnnotation(JsonProperty.class);
      JsonAlias alias = field.getAnnotation(JsonAlias.class);
      var names = new ArrayList<String>(alias == null ? List.of() : List.of(alias.value()));
      names.addFirst(
          property == null || property.value().isEmpty() ? field.getName() : property.value());
      return new Component(field, List.copyOf(names));
    }

    String name() {
      return names.getFirst();
    }

    JavaType typeIn(JavaType owner) {
      return LeafValues.TYPES.resolveMemberType(
          field.getGenericType(), owner.findSuperType(field.getDeclaringClass()).getBindings());
    }

    @Nullable Object valueIn(Object owner) {
      try {
        return field.get(owner);
      } catch (IllegalAccessException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }

  /** Returns the shape of a class; empty if its mapping is left to Jackson. */
  static Optional<ObjectShape> of(Class<?> type) {
    return SHAPES.get(type);
  }

  /**
   * Returns true for Jackson's own trees, and if its annotations change more than the names of the
   * components.
   */
  static boolean isCustomized(Class<?> type) {
    return CUSTOMIZED.get(type);
  }

  private static boolean declaresMapping(Class<?> type) {
    if (type == JsonNode.class) {
      return true;
    }
    return Stream.<AnnotatedElement[]>of(
            new Class<?>[] {type},
            type.getDeclaredFields(),
            type.getDeclaredMethods(),
            type.getDeclaredConstructors())
        .flatMap(Arrays::stream)
        .anyMatch(element ->
            Arrays.stream(element.getAnnotations())
                .anyMatch(each -> changesMapping(each, element, type)));
  }

  private static boolean changesMapping(
      Annotation annotation, AnnotatedElement element, Class<?> type) {
    return switch (annotation) {
      case JsonInclude _ -> false;
      case JsonProperty _, JsonAlias _ -> !type.isRecord();
      case JsonIgnore _ -> element instanceof Field || !(type.isRecord() || type.isInterface());
      case JsonIgnoreProperties ignored -> ignored.value().length > 0;
      default -> annotation.annotationType().isAnnotationPresent(JacksonAnnotation.class);
    };
  }

  private static Optional<ObjectShape> inspect(Class<?> type) {
    try {
      var components = new ArrayList<Component>();
      var parameters = new ArrayList<Class<?>>();
      if (type.isRecord()) {
        for (RecordComponent each : type.getRecordComponents()) {
          components.add(Component.of(type.getDeclaredField(each.getName())));
          parameters.add(each.getType());
        }
      } else {
        components.addAll(fieldsOf(type));
        if (!isPlain(type, components)) {
          return Optional.empty();
        }
      }
      Constructor<?> constructor = type.getDeclaredConstructor(parameters.toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      return Optional.of(new ObjectShape(constructor, List.copyOf(components)));
    } catch (ReflectiveOperationException | InaccessibleObjectException _) {
      return Optional.empty();
    }
  }

  /** Excludes beans whose properties are not named like their fields: Jackson has stored those. */
  private static boolean isPlain(Class<?> type, List<Component> fields) {
    List<String> names = fields.stream().map(Component::name).toList();
    return !Modifier.isAbstract(type.getModifiers())
        && !type.isHidden()
        && ClassUtil.findSuperClasses(type, Object.class, false).stream()
            .noneMatch(TypeNames::isJdk)
        && CborMapper.INSTANCE
            .getDeserializationConfig()
            .introspect(LeafValues.TYPES.constructType(type))
            .findProperties()
            .stream()
            .filter(BeanPropertyDefinition::couldDeserialize)
            .allMatch(property -> names.contains(property.getName()));
  }

  /** Returns the fields that hold the state of an application's class. */
  static List<Component> fieldsOf(Class<?> type) {
    return ClassUtil.findSuperClasses(type, Object.class, true).stream()
        .filter(each -> !TypeNames.isJdk(each))
        .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
        .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
        .filter(field -> !field.isAnnotationPresent(JsonIgnore.class) && field.trySetAccessible())
        .map(Component::of)
        .toList();
  }

  /** Creates an object. Missing fields of a plain class keep the values of their initializers. */
  Object create(@Nullable Object[] values, List<String> missing)
      throws ReflectiveOperationException {
    if (constructor.getDeclaringClass().isRecord()) {
      return constructor.newInstance(values);
    }
    Object object = constructor.newInstance();
    for (int i = 0; i < values.length; i++) {
      if (!missing.contains(components.get(i).name())) {
        components.get(i).field().set(object, values[i]);
      }
    }
    return object;
  }

  /** Returns the values of an object's components by name. */
  Map<String, @Nullable Object> valuesOf(Object owner) {
    var values = new HashMap<String, @Nullable Object>();
    components.forEach(each -> values.put(each.name(), each.valueIn(owner)));
    return values;
  }

  /** Returns true if these are the names of all components, and otherwise only of getters. */
  boolean matches(Set<?> names) {
    List<String> own = components.stream().map(Component::name).toList();
    return names.containsAll(own)
        && names.stream().allMatch(name -> own.contains(name) || getter(name).isPresent());
  }

  /** Returns the JavaBeans getter of a property. */
  Optional<Method> getter(Object property) {
    return Arrays.stream(constructor.getDeclaringClass().getMethods())
        .filter(each ->
            each.getName().equalsIgnoreCase("get" + property)
                || each.getName().equalsIgnoreCase("is" + property))
        .filter(each -> each.getParameterCount() == 0 && each.trySetAccessible())
        .findAny();
  }
}
