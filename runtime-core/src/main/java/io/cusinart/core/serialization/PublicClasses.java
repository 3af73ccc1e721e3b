package io.cusinart.core.serialization;

import io.cusinart.api.internal.ConstantList;
import java.time.ZoneId;
import java.util.EnumSet;
import java.util.List;

/** Maps the hidden classes of the JDK and the compiler to public ones. Stateless. */
final class PublicClasses {

  private PublicClasses() {}

  /** Returns the class that is written in place of this one. */
  static Class<?> of(Class<?> type) {
    if (EnumSet.class.isAssignableFrom(type)) {
      return EnumSet.class;
    }
    if (ConstantList.class.isAssignableFrom(type)) {
      return List.of().getClass();
    }
    if (ZoneId.class.isAssignableFrom(type)) {
      return ZoneId.class;
    }
    boolean constantWithBody = Enum.class.isAssignableFrom(type) && !type.isEnum();
    return constantWithBody && type != Enum.class
        ? type.getSuperclass()
        : JdkViews.publicClassOf(type).or(() -> JdkTextValues.publicClassOf(type)).orElse(type);
  }
}
