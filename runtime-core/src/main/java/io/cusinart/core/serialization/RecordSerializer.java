package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a record by its components in declaration order. Records are created by their
 * canonical constructor, so its checks also apply to decoded values. Not thread-safe.
 */
final class RecordSerializer extends Serializer<Object> {

  private final WireClasses classes;
  private final ObjectPath path;
  private final ComponentSerializer[] serializers;
  private final Method[] accessors;
  private final Constructor<?> constructor;
  private final @Nullable MethodHandle readResolve;

  /**
   * Creates the serializer of a class.
   *
   * @param inGraph true if the record may be the serialization proxy of an ordinary object
   */
  RecordSerializer(WireClasses classes, ObjectPath path, Class<?> type, boolean inGraph) {
    this.readResolve = inGraph ? readResolveOfProxy(type) : null;
    this.classes = classes;
    this.path = path;
    RecordComponent[] components = type.getRecordComponents();
    this.serializers = new ComponentSerializer[components.length];
    this.accessors = new Method[components.length];
    var types = new Class<?>[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      serializers[i] = classes.componentSerializer(components[i].getName(), types[i]);
      accessors[i] = components[i].getAccessor();
      accessors[i].setAccessible(true);
    }
    try {
      this.constructor = type.getDeclaredConstructor(types);
    } catch (NoSuchMethodException e) {
      throw UnsupportedTypeException.withCause(
          "record %s has no canonical constructor".formatted(type.getName()), e);
    }
    constructor.setAccessible(true);
  }

  /** Returns null unless the record is nested in a class that replaces its objects. */
  private static @Nullable MethodHandle readResolveOfProxy(Class<?> type) {
    MethodHandle method = SerialReflection.method(type, "readResolve");
    Class<?> owner = method == null ? null : type.getEnclosingClass();
    return owner == null
            || owner.isRecord()
            || SerialReflection.method(owner, "writeReplace") == null
        ? null
        : method;
  }

  @Override
  public void write(Kryo kryo, Output output, Object value) {
    for (int i = 0; i < serializers.length; i++) {
      path.enter(serializers[i].name());
      serializers[i].write(kryo, output, component(value, i));
      path.leave();
    }
    classes.schemas().writeKept(kryo, output, value, classes, path);
  }

  @Override
  public @Nullable Object read(Kryo kryo, Input input, Class<? extends Object> type) {
    var values = new @Nullable Object[serializers.length];
    for (int i = 0; i < values.length; i++) {
      path.enter(serializers[i].name());
      values[i] = serializers[i].read(kryo, input);
      path.leave();
    }
    return create(values);
  }

  /** Creates the value that these components stand for. */
  @Nullable Object create(@Nullable Object[] values) {
    Object value = construct(values);
    return readResolve == null ? value : SerialReflection.invoke(readResolve, value, null);
  }

  /** Tests if {@link #read} may return an object of another class. */
  boolean resolves() {
    return readResolve != null;
  }

  private Object component(Object value, int i) {
    try {
      return accessors[i].invoke(value);
    } catch (InvocationTargetException e) {
      throw UnsupportedTypeException.withCause("its accessor threw", e.getTargetException());
    } catch (IllegalAccessException e) {
      throw UnsupportedTypeException.withCause("its accessor cannot be called", e);
    }
  }

  private Object construct(@Nullable Object[] values) {
    try {
      return constructor.newInstance(values);
    } catch (InvocationTargetException e) {
      throw UnsupportedTypeException.withCause(
          "the constructor of record %s threw".formatted(name()), e.getTargetException());
    } catch (IllegalArgumentException | ReflectiveOperationException e) {
      throw UnsupportedTypeException.withCause(
          "record %s cannot be created from these values".formatted(name()), e);
    }
  }

  private String name() {
    return constructor.getDeclaringClass().getName();
  }
}
