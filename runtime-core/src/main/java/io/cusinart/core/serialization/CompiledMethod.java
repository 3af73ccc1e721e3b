package io.cusinart.core.serialization;

import static java.lang.invoke.MethodHandleInfo.REF_invokeStatic;
import static java.lang.invoke.MethodHandleInfo.REF_invokeVirtual;
import static java.lang.invoke.MethodHandleInfo.REF_newInvokeSpecial;

import java.lang.invoke.SerializedLambda;

/**
 * The method of a lambda or method reference as the compiler has named it, even if a worker has
 * redirected the reference in a shipped class. Immutable.
 */
record CompiledMethod(int kind, String owner, String name, String signature) {

  private static final String PROGRAM_CALLS = "io/cusinart/core/code/ProgramCalls";
  private static final String ENVIRONMENT_CALLS =
      "io/cusinart/core/code/environment/EnvironmentCalls";
  private static final String CONFIG_CALLS = "io/cusinart/core/code/environment/ConfigCalls";
  private static final String RUNTIME_RECEIVER = "(Ljava/lang/Runtime;";

  static CompiledMethod of(SerializedLambda form) {
    String owner = form.getImplClass();
    String name = form.getImplMethodName();
    String signature = form.getImplMethodSignature();
    return switch (owner) {
      case PROGRAM_CALLS, ENVIRONMENT_CALLS -> replacedBy(name, signature);
      case CONFIG_CALLS ->
          new CompiledMethod(
              REF_invokeStatic, "com/typesafe/config/ConfigFactory", name, signature);
      default -> new CompiledMethod(form.getImplMethodKind(), owner, name, signature);
    };
  }

  private static CompiledMethod replacedBy(String name, String signature) {
    if (signature.startsWith(RUNTIME_RECEIVER)) {
      String withoutReceiver = "(" + signature.substring(RUNTIME_RECEIVER.length());
      return new CompiledMethod(REF_invokeVirtual, "java/lang/Runtime", name, withoutReceiver);
    }
    if (name.equals("newProcessBuilder")) {
      String withoutResult = signature.substring(0, signature.indexOf(')')) + ")V";
      return new CompiledMethod(
          REF_newInvokeSpecial, "java/lang/ProcessBuilder", "<init>", withoutResult);
    }
    String owner =
        switch (name) {
          case "getBoolean" -> "java/lang/Boolean";
          case "getInteger" -> "java/lang/Integer";
          case "getLong" -> "java/lang/Long";
          default -> "java/lang/System";
        };
    return new CompiledMethod(REF_invokeStatic, owner, name, signature);
  }
}
