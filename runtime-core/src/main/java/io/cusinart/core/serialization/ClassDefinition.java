package io.cusinart.core.serialization;

import io.cusinart.api.DistributedComputation;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/**
 * A textual description of everything in a class that must be identical on two nodes if they
 * exchange its values. Reads declarations only and initializes no class. Not thread-safe.
 */
final class ClassDefinition {

  /**
   * Maximum number of described classes; further ones are only named. No real value type refers to
   * so many.
   */
  private static final int MAX_CLASSES = 1_000;

  private final Map<String, String> definitions = new LinkedHashMap<>();

  private ClassDefinition() {}

  /** Describes a class and, recursively, all application classes in its declarations. */
  static ClassDefinition closureOf(Class<?> type) {
    var definition = new ClassDefinition();
    definition.add(type);
    return definition;
  }

  /**
   * Describes a class by the hash of its class file.
   *
   * @throws UnsupportedTypeException if the class file cannot be read
   */
  static ClassDefinition fileOf(Class<?> type) {
    String name = type.getName();
    String file = name.substring(name.lastIndexOf('.') + 1) + ".class";
    try (InputStream in = type.getResourceAsStream(file)) {
      if (in == null) {
        throw new UnsupportedTypeException(
            "lambdas of %s are not serializable: its class file was not found".formatted(name));
      }
      var definition = new ClassDefinition();
      definition.definitions.put(name, Long.toHexString(firstOfSha256(in.readAllBytes())));
      return definition;
    } catch (IOException e) {
      throw UnsupportedTypeException.withCause(
          "lambdas of %s are not serializable: its class file cannot be read".formatted(name), e);
    }
  }

  /** Returns the first 64 bits of the SHA-256 hash of the description. */
  long hash() {
    return firstOfSha256(definitions.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static long firstOfSha256(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private void add(Class<?> type) {
    if (type.isArray()) {
      add(type.componentType());
      return;
    }
    boolean ofPlatform = type.isPrimitive() || type.getName().startsWith("java.");
    if (ofPlatform || definitions.size() >= MAX_CLASSES) {
      return;
    }
    // The empty entry comes first, so that a recursive class is described only once.
    if (definitions.putIfAbsent(type.getName(), "") == null) {
      definitions.put(type.getName(), describeClass(type));
    }
  }

  private String describeClass(Class<?> type) {
    try {
      if (type.isEnum()) {
        return describeEnum(type);
      }
      var parts = new StringJoiner(",", type.isRecord() ? "record(" : "class(", ")");
      addComponents(type, parts);
      addSubclasses(type, parts);
      addSignature(type, parts);
      return parts.toString();
    } catch (LinkageError | TypeNotPresentException e) {
      // This node lacks a class in the declarations. Nodes that have the class compute a different
      // description.
      return "incomplete: " + e;
    }
  }

  /**
   * Describes an enum by the names of its constants, which are its encoded form. Reads them from
   * the fields, because getting the constants would initialize the class.
   */
  private static String describeEnum(Class<?> type) {
    var names = new StringJoiner(",", "enum(", ")");
    for (Field field : type.getDeclaredFields()) {
      if (field.isEnumConstant()) {
        names.add(field.getName());
      }
    }
    return names.toString();
  }

  private void addComponents(Class<?> type, StringJoiner parts) {
    if (type.isRecord()) {
      for (RecordComponent component : type.getRecordComponents()) {
        parts.add(component.getName() + ":" + describeType(component.getGenericType()));
      }
    } else if (!type.isInterface()) {
      for (Field field : ClassFingerprint.fields(type)) {
        parts.add(field.getName() + ":" + describeType(field.getGenericType()));
      }
    }
  }

  private void addSubclasses(Class<?> type, StringJoiner parts) {
    if (type.isSealed()) {
      for (Class<?> permitted : type.getPermittedSubclasses()) {
        parts.add("permits " + describeType(permitted));
      }
    }
  }

  /** Adds the generic supertypes of a computation, which declare its input and result. */
  private void addSignature(Class<?> type, StringJoiner parts) {
    if (DistributedComputation.class.isAssignableFrom(type)) {
      Type parent = type.getGenericSuperclass();
      if (parent != null) {
        parts.add("extends " + describeType(parent));
      }
      for (Type each : type.getGenericInterfaces()) {
        parts.add("implements " + describeType(each));
      }
    }
  }

  private String describeType(Type type) {
    addAll(type);
    return type.getTypeName();
  }

  private void addAll(Type type) {
    switch (type) {
      case Class<?> plain -> add(plain);
      case ParameterizedType of -> {
        addAll(of.getRawType());
        addAll(of.getActualTypeArguments());
      }
      case GenericArrayType array -> addAll(array.getGenericComponentType());
      case WildcardType wildcard -> {
        addAll(wildcard.getUpperBounds());
        addAll(wildcard.getLowerBounds());
      }
      default -> {} // a type variable is described where it is bound
    }
  }

  private void addAll(Type[] types) {
    for (Type type : types) {
      addAll(type);
    }
  }
}
