package io.cusinart.core.analysis;

import java.io.Serializable;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts that all objects of one lambda or method reference have in common. Immutable.
 *
 * @param declaring the class in whose source it stands
 * @param interfaceMethod the name of the method that it implements
 * @param body the method that it calls
 * @param captured the fields with the first arguments of that call
 */
record LambdaForm(
    Class<?> declaring, String interfaceMethod, DirectMethodHandleDesc body, List<Field> captured) {

  /** Tests for a lambda that has a form. */
  static boolean isLambda(Class<?> type) {
    return type.isHidden() && Serializable.class.isAssignableFrom(type);
  }

  /**
   * Returns the form of a lambda.
   *
   * @throws UnsupportedOperationException if it cannot be read
   */
  static LambdaForm of(Object lambda) {
    Class<?> type = lambda.getClass();
    try {
      Method writeReplace = type.getDeclaredMethod("writeReplace");
      writeReplace.setAccessible(true);
      var form = (SerializedLambda) writeReplace.invoke(lambda);
      var captured = new ArrayList<Field>();
      for (int i = 1; i <= form.getCapturedArgCount(); i++) {
        captured.add(type.getDeclaredField("arg$".concat(Integer.toString(i))));
        captured.getLast().setAccessible(true);
      }
      return new LambdaForm(
          Class.forName(form.getCapturingClass().replace('/', '.'), false, type.getClassLoader()),
          form.getFunctionalInterfaceMethodName(),
          MethodHandleDesc.of(
              DirectMethodHandleDesc.Kind.valueOf(form.getImplMethodKind()),
              ClassDesc.ofInternalName(form.getImplClass()),
              form.getImplMethodName(),
              form.getImplMethodSignature()),
          List.copyOf(captured));
    } catch (ReflectiveOperationException failed) {
      throw new UnsupportedOperationException(failed);
    }
  }
}
