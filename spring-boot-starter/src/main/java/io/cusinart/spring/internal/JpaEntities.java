package io.cusinart.spring.internal;

import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.util.ClassUtils;

/** The entities that Spring Boot has found. Stateless. */
final class JpaEntities {

  private JpaEntities() {}

  /** Returns the names of the classes; empty without JPA. */
  static List<String> namesIn(BeanFactory beans) {
    return ClassUtils.isPresent(
            "org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes",
            JpaEntities.class.getClassLoader())
        ? WithJpa.namesIn(beans)
        : List.of();
  }

  /** Loaded only if the application has JPA. */
  private static final class WithJpa {
    static List<String> namesIn(BeanFactory beans) {
      return beans.getBeanProvider(PersistenceManagedTypes.class).stream()
          .flatMap(types -> types.getManagedClassNames().stream())
          .toList();
    }
  }
}
