package io.cusinart.core.analysis;

import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.util.Optional;

/** Finds the line of a method reference, which has no code of its own. Stateless. */
final class LambdaSites {

  private LambdaSites() {}

  /** Returns the first place in its class that refers to the same method; empty for a lambda. */
  static Optional<Site> find(ProgramClasses classes, LambdaForm form) {
    if (form.body().methodName().contains("lambda")) {
      return Optional.empty();
    }
    for (MethodModel each : classes.modelOf(form.declaring()).methods()) {
      String name = each.methodName().stringValue();
      MethodCode code =
          name.equals("$deserializeLambda$")
              ? null
              : classes.declared(form.declaring(), name, each.methodType().stringValue());
      for (int i = 0; code != null && i < code.instructions.size(); i++) {
        if (code.instructions.get(i) instanceof InvokeDynamicInstruction site
            && site.bootstrapArgs().size() > 1
            && site.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc method
            && method.owner().equals(form.body().owner())
            && method.methodName().equals(form.body().methodName())) {
          return Optional.of(code.siteOf(i));
        }
      }
    }
    return Optional.empty();
  }
}
