package io.cusinart.core.serialization;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Recognizes the classes of Spring and Hibernate by their names. Stateless. */
final class FrameworkClasses {

  private static final String COMPONENT = "org.springframework.stereotype.Component";
  private static final String HIBERNATE_PROXY = "org.hibernate.proxy.HibernateProxy";

  /**
   * The classes in which the frameworks return an application's data. Any peer can make a node
   * create them, so none may call a method or create a class that its fields choose freely.
   * Hibernate's proxy can name only the classes of {@link ClassPolicy#allowsObjectsOf}.
   */
  private static final Set<String> VALUES =
      Set.of(
          "org.hibernate.collection.spi.PersistentBag",
          "org.hibernate.collection.spi.PersistentIdentifierBag",
          "org.hibernate.collection.spi.PersistentList",
          "org.hibernate.collection.spi.PersistentMap",
          "org.hibernate.collection.spi.PersistentSet",
          "org.hibernate.collection.spi.PersistentSortedMap",
          "org.hibernate.collection.spi.PersistentSortedSet",
          HIBERNATE_PROXY,
          "org.hibernate.proxy.pojo.bytebuddy.SerializableProxy",
          "org.springframework.data.domain.PageImpl",
          "org.springframework.data.domain.PageRequest",
          "org.springframework.data.domain.SliceImpl",
          "org.springframework.data.domain.Sort",
          "org.springframework.data.domain.Sort$Order",
          "org.springframework.data.domain.Unpaged",
          "org.springframework.data.jpa.domain.AbstractPersistable",
          "org.springframework.data.util.Pair",
          "org.springframework.data.web.PagedModel",
          "org.springframework.http.DefaultHttpStatusCode",
          "org.springframework.http.HttpHeaders",
          "org.springframework.http.HttpMethod",
          "org.springframework.http.MediaType",
          "org.springframework.http.ProblemDetail",
          "org.springframework.http.ReadOnlyHttpHeaders",
          "org.springframework.http.ResponseEntity",
          "org.springframework.util.LinkedCaseInsensitiveMap",
          "org.springframework.util.LinkedCaseInsensitiveMap$1",
          "org.springframework.util.LinkedMultiValueMap",
          "org.springframework.util.MultiValueMapAdapter");

  private FrameworkClasses() {}

  static boolean isValue(Class<?> type) {
    return VALUES.contains(type.getName());
  }

  /**
   * Returns the value that a field of a received object gets. A peer must not make Hibernate query
   * the database, or generate a proxy class for each combination of interfaces.
   */
  static @Nullable Object restrict(Field field, @Nullable Object received) {
    if (!field.getDeclaringClass().getName().startsWith("org.hibernate.")) {
      return received;
    }
    if (field.getName().equals("interfaces") && received instanceof Class<?>[] interfaces) {
      return Arrays.stream(interfaces)
          .filter(each -> each != null && each.getName().equals(HIBERNATE_PROXY))
          .limit(1)
          .toArray(Class<?>[]::new);
    }
    return field.getName().equals("allowLoadOutsideTransaction") ? false : received;
  }

  /** Tests if a class wraps a JDK collection, and throws on access if that was not loaded. */
  static boolean isLazyCollection(Class<?> type) {
    return type.getName().startsWith("org.hibernate.collection.spi.Persistent");
  }

  /** Tests if a class is a component of Spring, or Spring's proxy of a bean. */
  static boolean isBean(Class<?> type) {
    return type.getName().contains("$$SpringCGLIB$$") || isComponent(type, new HashSet<>());
  }

  private static boolean isComponent(Class<?> annotated, Set<Class<?>> seen) {
    for (Annotation each : annotated.getAnnotations()) {
      Class<?> type = each.annotationType();
      if (type.getName().equals(COMPONENT) || (seen.add(type) && isComponent(type, seen))) {
        return true;
      }
    }
    return false;
  }
}
