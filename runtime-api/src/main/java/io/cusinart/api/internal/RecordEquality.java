package io.cusinart.api.internal;

import java.lang.classfile.ClassFile;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.reflect.Modifier;

/** Tells records that are equal if their components are from other records. Stateless. */
public final class RecordEquality {

  private RecordEquality() {}

  /**
   * Returns true if a record class has its own {@code equals}.
   *
   * @param classFile empty if it is not available
   */
  public static boolean declaresEquals(Class<?> type, byte[] classFile) {
    // The compiler's method is final, and calls a bootstrap method of the same name.
    try {
      return !Modifier.isFinal(type.getMethod("equals", Object.class).getModifiers())
          || (classFile.length > 0 && !hasGeneratedEquals(classFile));

    } catch (NoSuchMethodException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static boolean hasGeneratedEquals(byte[] classFile) {
    return ClassFile.of().parse(classFile).methods().stream()
        .filter(method -> method.methodName().equalsString("equals"))
        .flatMap(method -> method.code().stream())
        .flatMap(code -> code.elementStream())
        .anyMatch(each ->
            each instanceof InvokeDynamicInstruction call && call.name().equalsString("equals"));
  }
}
