package io.cusinart.core.serialization;

import io.cusinart.core.internal.handles.NamedHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A 64-bit hash that distinguishes two builds of a class. It is sent along with the class name,
 * because values are encoded without field names: a node with another build would otherwise
 * silently read the wrong fields.
 *
 * <p>The fingerprint is the first 64 bits of a SHA-256 over the {@link ClassDefinition} of the
 * class and of all classes in its declarations, including the input and result of a computation. A
 * computation whose result type has changed is therefore recognized as different before it runs.
 *
 * <p>A lambda has no field names, and the compiler numbers lambdas, so that inserting one renames
 * all that follow. Lambdas are therefore covered by a hash of the whole class file in which they
 * are declared.
 */
final class ClassFingerprint {

  /** A handle is encoded as its state, and is stored, so its own fields must not count. */
  private static final long OF_NAMED_HANDLE = 0x5f77cce3f6c4441fL;

  private static final ClassValue<Long> DEFINITIONS =
      new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
          if (type == NamedHandle.class) {
            return OF_NAMED_HANDLE;
          }
          return isNumbered(type) ? ofNumbered(type) : ClassDefinition.closureOf(type).hash();
        }
      };

  private static final ClassValue<Long> FILES =
      new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
          return ClassDefinition.fileOf(type).hash();
        }
      };

  private ClassFingerprint() {}

  /** Tests if the name of an ordinary class may belong to other code in the next build. */
  static boolean isNumbered(Class<?> type) {
    return (type.isAnonymousClass() || type.isLocalClass())
        && !type.isRecord()
        && !Enum.class.isAssignableFrom(type)
        && !Modifier.isAbstract(type.getModifiers());
  }

  private static long ofNumbered(Class<?> type) {
    return 31 * ClassDefinition.closureOf(type).hash() + ofFile(type);
  }

  /** Returns the fingerprint of a class whose values are encoded. */
  static long of(Class<?> type) {
    return DEFINITIONS.get(type);
  }

  /**
   * Returns the fingerprint of a class for the lambdas declared in it.
   *
   * @throws UnsupportedTypeException if its class file cannot be read
   */
  static long ofFile(Class<?> type) {
    return FILES.get(type);
  }

  /** Returns the fields that are encoded: those of superclasses first, then sorted by name. */
  static List<Field> fields(Class<?> type) {
    var fields = new ArrayList<Field>();
    Class<?> parent = type.getSuperclass();
    if (parent != null && parent != Object.class) {
      fields.addAll(fields(parent));
    }
    var own = new ArrayList<Field>();
    for (Field field : type.getDeclaredFields()) {
      if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
        own.add(field);
      }
    }
    own.sort(Comparator.comparing(Field::getName));
    fields.addAll(own);
    return fields;
  }
}
