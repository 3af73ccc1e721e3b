package io.cusinart.core.serialization;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the application's classes by name. Names are checked before their class is loaded, and
 * no class is initialized. Not thread-safe.
 */
final class ApplicationClasses {

  private static final Pattern TOO_NEW =
      Pattern.compile("(\\S+) has been compiled by a more recent .*?version (\\d{1,5})\\.");

  /** The difference between the version of a class file and its release of Java. */
  private static final int VERSION_OFFSET = 44;

  private final ClassLoader loader;
  private final Map<String, Class<?>> loaded = new HashMap<>();

  ApplicationClasses(ClassLoader loader) {
    this.loader = loader;
  }

  /**
   * Returns the class with this name, or null if this node does not have it.
   *
   * @param check returns why a class of this name must not be loaded, or empty if it may be
   * @throws UnsupportedTypeException if {@code check} returns a reason, or as an {@link
   *     IncompatibleClassException} without an identity if the class needs another Java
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
    } catch (UnsupportedClassVersionError version) {
      throw IncompatibleClassException.ofJava(explain(name, version));
    } catch (ClassNotFoundException | LinkageError _) {
      return null;
    }
  }

  /**
   * Checks that this JVM supports the classes in the declarations of a class. If not, the class has
   * another fingerprint here although it is from the same build.
   */
  static void requireSupportedMembers(Class<?> type) {
    try {
      var _ = type.getDeclaredFields();
      var _ = type.getDeclaredConstructors();
      var _ = type.getDeclaredMethods();
    } catch (UnsupportedClassVersionError version) {
      throw IncompatibleClassException.ofJava(explain(type.getName(), version));
    } catch (LinkageError _) {
      // A class is missing, so the builds do differ.
    }
  }

  /** The error may be about a class that this one uses, or about preview features. */
  private static String explain(String name, UnsupportedClassVersionError error) {
    int own = Runtime.version().feature();
    Matcher found = TOO_NEW.matcher(String.valueOf(error.getMessage()));
    if (!found.lookingAt()) {
      return "class %s cannot be loaded by the Java %s of this node: %s"
          .formatted(UnsupportedTypeException.oneLine(name), own, error.getMessage());
    }
    int needed = Integer.parseInt(found.group(2)) - VERSION_OFFSET;
    return "class %s is compiled for Java %s, but this node runs Java %s; compile it with --release %s, or run the node on Java %s"
        .formatted(found.group(1).replace('/', '.'), needed, own, own, needed);
  }

  /** Returns the error message for a class that this node does not have. */
  static String notFoundMessage(String name) {
    return "class %s is not on this node; put it on the class path of every node, or turn on cusinart.code.shipping"
        .formatted(UnsupportedTypeException.oneLine(name));
  }
}
