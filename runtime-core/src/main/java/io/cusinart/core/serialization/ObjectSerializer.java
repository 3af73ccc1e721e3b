package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.Serializable;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the objects of one class as nodes of a graph, see {@link GraphCodec}. The class need
 * not be Serializable; if it is, its {@link SerialMethods}, {@code writeReplace} and {@code
 * readResolve} are called. All other fields are copied, except static and transient ones. Objects
 * are allocated first and filled later, so that they can be part of a cycle. Not thread-safe.
 */
final class ObjectSerializer extends Serializer<Object> {

  /** The state of a singleton, which is not sent. */
  private static final String SINGLETON = "";

  /**
   * Precedes the data of {@link #fieldsOnly}. It is the string "=", which is no constant's state.
   */
  private static final byte[] FIELDS_ONLY = {(byte) 0x82, '='};

  private final WireClasses classes;
  private final boolean callsMethods;
  private final boolean restricted;
  private final Class<?> type;
  private final ObjectPath path;
  private final @Nullable SerialMethods methods;
  private final @Nullable MethodHandle writeReplace;
  private final @Nullable MethodHandle readResolve;
  private final List<Field> fields;
  private final List<ComponentSerializer> components;
  private final Constructor<?> constructor;
  private final ClassConstants constants;
  private final ClassConstants sentinels;
  private final @Nullable CachedHashCode cachedHashCode;
  private @Nullable ObjectSerializer fieldsOnly;

  /**
   * Creates the serializer of a class.
   *
   * @param listed true if the class is also allowed in a tree, where its constructor is called
   */
  ObjectSerializer(WireClasses classes, ObjectPath path, Class<?> type, boolean listed) {
    this(classes, path, type, listed, true);
  }

  private ObjectSerializer(
      WireClasses classes, ObjectPath path, Class<?> type, boolean listed, boolean callsMethods) {
    this.classes = classes;
    this.callsMethods = callsMethods;
    this.restricted = !classes.isForShippedBuild() && FrameworkClasses.isValue(type);
    this.type = type;
    this.path = path;
    this.methods = callsMethods ? SerialMethods.of(type).orElse(null) : null;
    this.writeReplace = SerialReflection.method(type, "writeReplace");
    this.readResolve = callsMethods ? SerialReflection.method(type, "readResolve") : null;
    this.fields = copiedFields(type, methods != null);
    this.components =
        fields.stream()
            .map(field -> classes.componentSerializer(field.getName(), field.getType()))
            .toList();
    this.constructor =
        constructorOf(type, SerialMethods.isExternalizable(type) || (listed && methods == null));
    this.constants = new ClassConstants(type, type);
    this.sentinels = new ClassConstants(type, Object.class);
    this.cachedHashCode = methods == null ? CachedHashCode.of(type, fields).orElse(null) : null;
  }

  /** Tests if decoding a listed class calls its no-argument constructor, and nothing else. */
  static boolean isCreatedAsInTree(Class<?> type) {
    return SerialMethods.of(type).isEmpty()
        && SerialReflection.method(type, "readResolve") == null
        && Arrays.stream(type.getDeclaredConstructors())
            .anyMatch(each -> each.getParameterCount() == 0);
  }

  /** Returns the fields for which no method of the class is responsible. */
  private static List<Field> copiedFields(Class<?> type, boolean hasMethods) {
    if (SerialMethods.isExternalizable(type)) {
      return List.of();
    }
    List<Field> fields =
        ClassFingerprint.fields(type).stream()
            .filter(field ->
                !(hasMethods && Serializable.class.isAssignableFrom(field.getDeclaringClass())))
            .filter(field -> !BuildClasses.isPlatform(field.getDeclaringClass()))
            .toList();
    if (!fields.stream().allMatch(Field::trySetAccessible)) {
      throw new UnsupportedTypeException(
          "the fields of class %s cannot be read; open its package, or register a ValueSerializer"
              .formatted(type.getName()));
    }
    return fields;
  }

  private static Constructor<?> constructorOf(Class<?> type, boolean preferDeclared) {
    if (preferDeclared) {
      for (Constructor<?> declared : type.getDeclaredConstructors()) {
        if (declared.getParameterCount() == 0 && declared.trySetAccessible()) {
          return declared;
        }
      }
    }
    Constructor<?> serial =
        Serializable.class.isAssignableFrom(type) ? SerialReflection.serialConstructor(type) : null;
    return serial != null ? serial : SerialReflection.blankConstructor(type);
  }

  /** Returns the object that is to be encoded in place of a value, which is usually the value. */
  Object replace(Object value) {
    if (writeReplace == null) {
      return value;
    }
    Field constant = constants.holderOf(value);
    if (constant != null && ClassConstants.isSingleton(constant)) {
      return value;
    }
    Object replacement = SerialReflection.invoke(writeReplace, value, null);
    if (replacement == null) {
      throw new UnsupportedTypeException(
          "writeReplace of class %s returned null".formatted(type.getName()));
    }
    return replacement;
  }

  /**
   * Returns the variant that copies the fields and calls no serialization method. It is for an
   * object whose replacement cannot be used, and whose {@code readObject} may reject any data.
   *
   * @throws UnsupportedTypeException if the copied fields may not be the whole state
   */
  ObjectSerializer fieldsOnly() {
    if (fieldsOnly == null) {
      if (hasUncopiedState()) {
        throw new UnsupportedTypeException(
            "writeReplace of class %s returns an object that the declared type cannot hold; declare a more general type, or register a ValueSerializer"
                .formatted(type.getName()));
      }
      fieldsOnly = new ObjectSerializer(classes, path, type, false, false);
    }
    return fieldsOnly;
  }

  private boolean hasUncopiedState() {
    for (Class<?> each = type; each != Object.class; each = each.getSuperclass()) {
      boolean uncopied =
          BuildClasses.isPlatform(each)
              ? BuildClasses.hasState(each)
              : Arrays.stream(each.getDeclaredFields())
                  .anyMatch(field -> Modifier.isTransient(field.getModifiers()));
      if (uncopied) {
        return true;
      }
    }
    return SerialMethods.isExternalizable(type);
  }

  /** Returns the serializer that has written the next object: this one or {@link #fieldsOnly}. */
  ObjectSerializer readVariant(GuardedInput input) {
    return writeReplace != null && input.skipIfNext(FIELDS_ONLY, 0) ? fieldsOnly() : this;
  }

  /** Checks that a part that is a mere {@code Object} is not a constant of this class. */
  void checkNoSentinel(Object part) {
    Field constant = sentinels.holderOf(part);
    if (constant != null) {
      throw new UnsupportedTypeException(
          "is the constant %s, whose identity a copy would lose; make it an enum constant"
              .formatted(ClassConstants.nameOf(constant)));
    }
  }

  @Override
  public void write(Kryo kryo, Output output, Object value) {
    if (!callsMethods) {
      output.writeBytes(FIELDS_ONLY);
    }
    Field constant = constants.holderOf(value);
    String state = constant == null ? null : stateOf(constant, value);
    output.writeString(state);
    if (constant != null && state != null) {
      output.writeString(ClassConstants.nameOf(constant));
      if (state.equals(SINGLETON)) {
        return;
      }
    }
    if (methods != null) {
      methods.write(kryo, output, value, path);
    }
    Object source = cachedHashCode == null ? value : cachedHashCode.withoutCache(value);
    for (int i = 0; i < fields.size(); i++) {
      path.enter(components.get(i).name());
      components.get(i).write(kryo, output, FieldsSerializer.get(fields.get(i), source));
      path.leave();
    }
  }

  /**
   * Describes the state of a constant, because the program may have changed it in one JVM only.
   * Returns null if the constant refers to other objects, and must therefore be copied.
   */
  @SuppressWarnings("ReferenceEquality") // A sentinel may refer to itself.
  private @Nullable String stateOf(Field constant, Object value) {
    if (ClassConstants.isSingleton(constant)) {
      return SINGLETON;
    }
    if (methods != null) {
      return null;
    }
    var state = new StringJoiner(",", "(", ")");
    for (Field field : fields) {
      Object part = FieldsSerializer.get(field, value);
      if (part == null || part == value) {
        state.add(part == null ? "null" : "this");
      } else if (part instanceof String || part instanceof Enum<?> || GraphCodec.isInline(part)) {
        String text = part instanceof Enum<?> named ? named.name() : part.toString();
        state.add(part.getClass().getName() + text.length() + ":" + text);
      } else {
        return null;
      }
    }
    return state.toString();
  }

  /**
   * Reads the start of an object. Returns this JVM's constant if the object is one and has the same
   * state here; otherwise null, and the rest must be read by {@link #fill}.
   */
  @Nullable Object readConstant(Input input) {
    String state = input.readString();
    Field constant = state == null ? null : constants.find(String.valueOf(input.readString()));
    if (constant == null) {
      return null;
    }
    Object own = FieldsSerializer.get(constant, null);
    boolean same =
        own != null
            && own.getClass() == type
            && String.valueOf(state).equals(stateOf(constant, own));
    return same ? own : null;
  }

  Object allocate() {
    return SerialReflection.construct(constructor, type);
  }

  /** Tests if {@link #fill} runs no code of the class, and so can leave fields to be set later. */
  boolean isPlain() {
    return methods == null && readResolve == null;
  }

  /** Tests if {@link #fill} may return another object than the allocated one. */
  boolean resolves() {
    return readResolve != null;
  }

  /** Reads the state of an allocated object, and returns the decoded value. */
  @Nullable Object fill(Kryo kryo, Input input, Object target, GraphReader graph) {
    if (methods != null) {
      methods.read(kryo, input, target, graph);
    }
    for (int i = 0; i < fields.size(); i++) {
      Field field = fields.get(i);
      path.enter(field.getName());
      GraphReader.assign(
          components.get(i).read(kryo, input),
          part ->
              FieldsSerializer.set(
                  field, target, restricted ? FrameworkClasses.restrict(field, part) : part));
      path.leave();
    }
    return readResolve == null ? target : SerialReflection.invoke(readResolve, target, null);
  }

  @Override
  public Object read(Kryo kryo, Input input, Class<?> ignored) {
    throw new UnsupportedOperationException("objects are read by allocate and fill");
  }
}
