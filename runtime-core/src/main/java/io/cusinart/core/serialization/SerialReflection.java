package io.cusinart.core.serialization;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The JDK's support for serialization libraries, {@code sun.reflect.ReflectionFactory} (JEP 260).
 * It is called by reflection, because the compiler's warning about its package cannot be
 * suppressed. Stateless.
 */
final class SerialReflection {

  private SerialReflection() {}

  /**
   * Returns one of the methods of {@link java.io.Serializable}'s contract; null if the class has
   * none.
   *
   * @param name the method's name; or {@code defaultReadObject} or {@code defaultWriteObject} for
   *     one that reads or writes the serializable fields that the class declares
   */
  static @Nullable MethodHandle method(Class<?> type, String name) {
    return (MethodHandle) call(name + "ForSerialization", new Class<?>[] {Class.class}, type);
  }

  /**
   * Returns the constructor that runs no code of a Serializable class; null if its first superclass
   * that is not Serializable lacks a no-argument constructor.
   */
  static @Nullable Constructor<?> serialConstructor(Class<?> type) {
    return (Constructor<?>)
        call("newConstructorForSerialization", new Class<?>[] {Class.class}, type);
  }

  /** Returns a constructor that leaves all fields at their default values. */
  static Constructor<?> blankConstructor(Class<?> type) {
    return (Constructor<?>)
        Objects.requireNonNull(
            call(
                "newConstructorForSerialization",
                new Class<?>[] {Class.class, Constructor.class},
                type,
                Object.class.getConstructors()[0]));
  }

  /** Creates an exception by the constructor of {@link Throwable} alone. */
  static Throwable constructException(
      Class<?> type, @Nullable String message, @Nullable Throwable cause) {
    try {
      var constructor =
          (Constructor<?>)
              call(
                  "newConstructorForSerialization",
                  new Class<?>[] {Class.class, Constructor.class},
                  type,
                  Throwable.class.getConstructor(String.class, Throwable.class));
      return (Throwable) Objects.requireNonNull(constructor).newInstance(message, cause);
    } catch (ReflectiveOperationException e) {
      throw UnsupportedTypeException.withCause(
          "class %s cannot be instantiated".formatted(type.getName()), e);
    }
  }

  /** Returns the exception by which a stream tells {@code readObject} that its data has ended. */
  static IOException endOfData() {
    return (IOException)
        Objects.requireNonNull(
            call("newOptionalDataExceptionForSerialization", new Class<?>[] {boolean.class}, true));
  }

  /** Calls a constructor of a user's class. */
  static Object construct(Constructor<?> constructor, Class<?> type) {
    try {
      return constructor.newInstance();
    } catch (InvocationTargetException e) {
      throw UnsupportedTypeException.withCause(
          "the constructor of class %s threw".formatted(type.getName()), e.getTargetException());
    } catch (ReflectiveOperationException e) {
      throw UnsupportedTypeException.withCause(
          "class %s cannot be instantiated".formatted(type.getName()), e);
    }
  }

  /** Calls a {@link #method} and returns its result. */
  static @Nullable Object invoke(MethodHandle method, Object target, @Nullable Object stream) {
    try {
      return stream == null ? method.invoke(target) : method.invoke(target, stream);
    } catch (Error error) {
      throw error;
    } catch (Throwable thrown) {
      throw failure(target, thrown);
    }
  }

  /** Returns the refusal of an object whose own serialization code has thrown an exception. */
  static UnsupportedTypeException failure(Object target, Throwable thrown) {
    return thrown instanceof UnsupportedTypeException refusal
        ? refusal
        : UnsupportedTypeException.withCause(
            "a serialization method of class %s threw".formatted(target.getClass().getName()),
            thrown);
  }

  private static @Nullable Object call(String name, Class<?>[] parameters, Object... arguments) {
    try {
      Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
      Object instance = factory.getMethod("getReflectionFactory").invoke(null);
      return factory.getMethod(name, parameters).invoke(instance, arguments);
    } catch (InvocationTargetException e) {
      throw UnsupportedTypeException.withCause("cannot be serialized", e.getTargetException());
    } catch (ReflectiveOperationException e) {
      throw UnsupportedTypeException.withCause(
          "cannot be serialized without the module jdk.unsupported", e);
    }
  }
}
