package io.cusinart.core.serialization;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the application's classes by name. Names are checked before their class is loaded, and
 * no class is initialized. Not thread-safe.
 */
final class ApplicationClasses {

  private final ClassLoader loader;
  private final Map<String, Class<?>> loaded = new HashMap<>();

  ApplicationClasses(ClassLoader loader) {
    this.loader = loader;
  }

  /**
   * Returns the class with this name, or null if this node does not have it.
   *
   * @param check returns why a class of this name must not be loaded, or empty if it may be
   * @throws UnsupportedTypeException if {@code check} returns a reason
   */
  @Nullable Class<?> find(String name, Function<String, Optional<String>> check) {
    Optional<String> why = check.apply(name);
    if (why.isPresent()) {
      throw new UnsupportedTypeException(why.get());
    }
    Class<?> known = loaded.get(name);
    if (known != null) {
      return known;
    }
    try {
      Class<?> type = Class.forName(name, false, loader);
      loaded.put(name, type);
      return type;
    } catch (ClassNotFoundException | LinkageError _) {
      return null;
    }
  }

  /** Returns the error message for a class that this node does not have. */
  static String notFoundMessage(String name) {
    return "class %s is not on this node; put it on the class path of every node, or turn on cusinart.code.shipping"
        .formatted(UnsupportedTypeException.oneLine(name));
  }
}
