package io.cusinart.core.analysis;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A function, a field that is reached from it, or a static field, with the uses that the code makes
 * of its object. It changes only during the analysis, and never refers to that object.
 */
final class Variable {

  /** The rules by which an object is followed. */
  enum Kind {
    /** An object or a lambda of the program, whose fields are variables too. */
    HOLDER,
    /** An array, or a collection, map, text buffer, atomic or adder of the JDK. */
    CONTAINER,
    /** A generator of random numbers whose copies repeat each other. */
    GENERATOR,
    /** Null, or an object about which nothing is known. */
    OTHER
  }

  /** The relation of a value to a variable. */
  enum Role {
    /** The object itself. */
    SELF,
    /** A view of a container, such as an iterator. */
    VIEW,
    /** An object inside a container, at any depth. */
    ELEMENT,
    /** A number or a text that was computed from the object. */
    RESULT
  }

  /** A variable and a role. There is one instance for each pair. */
  final class Source {
    final Role role;

    private Source(Role role) {
      this.role = role;
    }

    Variable variable() {
      return Variable.this;
    }
  }

  /** Null for a function and for a static field. */
  final @Nullable Variable parent;

  /** Null for a function. */
  final @Nullable Field field;

  /** The class of the object, or the type of a static field; null if the field is null. */
  final @Nullable Class<?> type;

  final Kind kind;

  /** The position among the variables of the function. */
  final int index;

  final Map<Field, Variable> children = new HashMap<>();

  /** The classes whose methods were followed for elements, although a subclass may have others. */
  final Set<Class<?>> assumedClasses = new HashSet<>();

  /** The name in the source; null if the compiler has not recorded it. */
  @Nullable String name;

  /** True if a function has this variable itself, and not through another object. */
  boolean direct;

  private final Set<Use> uses = EnumSet.noneOf(Use.class);
  private final Map<Use, Site> evidence = new EnumMap<>(Use.class);
  private final Map<Role, Value> values = new EnumMap<>(Role.class);

  Variable(
      @Nullable Variable parent,
      @Nullable Field field,
      @Nullable Class<?> type,
      Kind kind,
      int index) {
    this.parent = parent;
    this.field = field;
    this.type = type;
    this.kind = kind;
    this.index = index;
  }

  /** Tests if the methods of a class are those that {@link ContainerMethods} describes. */
  static boolean isContainer(Class<?> type) {
    if (!Fields.isJdk(type)) {
      return isKotlinVariable(type);
    }
    return type.isArray()
        || Collection.class.isAssignableFrom(type)
        || Map.class.isAssignableFrom(type)
        || type == StringBuilder.class
        || type == StringBuffer.class
        || type == BitSet.class
        || isAtomic(type);
  }

  /** Tests for the object in which Kotlin keeps a captured {@code var} of a primitive type. */
  private static boolean isKotlinVariable(Class<?> type) {
    return type.getName().startsWith("kotlin.jvm.internal.Ref$")
        && !type.getName().endsWith("ObjectRef");
  }

  static boolean isAtomic(Class<?> type) {
    return !type.isArray() && type.getPackageName().equals("java.util.concurrent.atomic");
  }

  /** Tests for a generator that keeps its state in the object, unlike {@code SecureRandom}. */
  static boolean isGenerator(Class<?> type) {
    if (type == Random.class || type.getName().equals("kotlin.random.XorWowRandom")) {
      return true;
    }
    if (!RandomGenerator.class.isAssignableFrom(type) || Fields.isJdk(type) || type.isEnum()) {
      return false;
    }
    for (Field each : type.getDeclaredFields()) {
      if (each.getType().isPrimitive()
          && (each.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0) {
        return true;
      }
    }
    return type.getDeclaredMethods().length == 0 && isGenerator(type.getSuperclass());
  }

  /** Returns the value that has a role for this variable, and nothing else. */
  Value as(Role role) {
    Value value = values.get(role);
    if (value == null) {
      value = Value.of(new Source(role));
      values.put(role, value);
    }
    return value;
  }

  void add(Use use) {
    uses.add(use);
  }

  /** Adds a use that a message may cite, unless the site is null. */
  void add(Use use, @Nullable Site site) {
    uses.add(use);
    if (site != null) {
      evidence.putIfAbsent(use, site);
    }
  }

  /** Returns the uses, with the escape of any object that holds this one. */
  Set<Use> uses() {
    Set<Use> all = EnumSet.copyOf(uses);
    for (Variable each = parent; each != null; each = each.parent) {
      if (each.uses.contains(Use.ESCAPE)) {
        all.add(Use.ESCAPE);
      }
    }
    return all;
  }

  /** Returns the first site with a use, if a task evidently gets there; else null. */
  @Nullable Site siteOf(Use use) {
    return evidence.get(use);
  }
}
