package io.cusinart.api.internal;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import java.util.UUID;

/** The JDK's common classes whose objects cannot change, and so need no copy. Stateless. */
public final class ImmutableClasses {

  /** The classes of strings, boxed primitives, big numbers and UUIDs. */
  public static final Set<Class<?>> SCALARS =
      Set.of(
          String.class,
          Boolean.class,
          Character.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          BigInteger.class,
          BigDecimal.class,
          UUID.class);

  private ImmutableClasses() {}

  /** Tests if a type is one of the scalars, a primitive, or in the package {@code java.time}. */
  public static boolean contains(Class<?> type) {
    return SCALARS.contains(type)
        || type.isPrimitive()
        || (!type.isArray() && type.getPackageName().equals("java.time"));
  }
}
