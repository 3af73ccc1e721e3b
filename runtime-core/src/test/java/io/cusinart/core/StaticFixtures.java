package io.cusinart.core;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Clears the static fields in which a test class has kept a cluster or another closeable fixture,
 * after the class has finished. A closed node still holds about 5 MB, and the classes of a module
 * share a JVM. JUnit loads this class as an extension. Thread-safe.
 */
public final class StaticFixtures implements BeforeAllCallback {

  /** Creates the extension. Called by JUnit's service loader. */
  public StaticFixtures() {}

  @Override
  public void beforeAll(ExtensionContext context) {
    Class<?> tests = context.getRequiredTestClass();
    // JUnit closes the store after the methods with @AfterAll and the fields with @AutoClose.
    context
        .getStore(ExtensionContext.Namespace.create(StaticFixtures.class))
        .put(tests, (AutoCloseable) () -> clear(tests));
  }

  private static void clear(Class<?> tests) throws IllegalAccessException {
    for (Field field : tests.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers())
          && !Modifier.isFinal(field.getModifiers())
          && AutoCloseable.class.isAssignableFrom(field.getType())) {
        field.setAccessible(true);
        field.set(null, null);
      }
    }
  }
}
