package io.cusinart.core.serialization;

import java.lang.annotation.Annotation;
import java.util.HashSet;
import java.util.Set;

/** Recognizes the classes of Spring and Hibernate by their names. Stateless. */
final class FrameworkClasses {

  private static final String COMPONENT = "org.springframework.stereotype.Component";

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
          "org.hibernate.proxy.HibernateProxy",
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
