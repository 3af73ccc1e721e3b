package io.cusinart.core.code;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.LabelTarget;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Compares class files by their supertypes, fields and instructions, so that comments, the order of
 * methods and the options of the compiler make no difference. Pure. Its methods throw {@link
 * IllegalArgumentException} for a malformed file.
 */
final class ClassComparison {
  private static final Comparator<MethodModel> BY_SIGNATURE =
      Comparator.comparing(each -> each.methodName().stringValue() + each.methodType());

  private ClassComparison() {}

  static boolean haveSameCode(byte[] oneFile, byte[] otherFile) {
    if (Arrays.equals(oneFile, otherFile)) {
      return true;
    }
    // Without this option, the scopes of variables would add labels.
    ClassFile parser = ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG);
    ClassModel one = parser.parse(oneFile);
    ClassModel other = parser.parse(otherFile);
    boolean erasesVariables = LocalVariables.areListedIn(one) != LocalVariables.areListedIn(other);
    return Arrays.equals(normalize(one, erasesVariables), normalize(other, erasesVariables));
  }

  /** Returns the names of the member, local and anonymous classes that a class file declares. */
  static List<String> nestedClassesOf(byte[] file) {
    ClassModel type = ClassFile.of().parse(file);
    String prefix = type.thisClass().asInternalName() + "$";
    return type.findAttribute(Attributes.innerClasses()).stream()
        .flatMap(each -> each.classes().stream())
        .map(each -> each.innerClass().asInternalName())
        .filter(name -> name.startsWith(prefix))
        .map(name -> name.replace('/', '.'))
        .toList();
  }

  /** Writes the parts that matter with a new constant pool, whose order then depends on them. */
  private static byte[] normalize(ClassModel type, boolean erasesVariables) {
    return ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS)
        .build(
            type.thisClass().asSymbol(),
            out -> {
              type.superclass().ifPresent(out::withSuperclass);
              out.withInterfaces(type.interfaces());
              type.fields().forEach(out::with);
              type.methods().stream()
                  .sorted(BY_SIGNATURE)
                  .forEach(each -> copyMethod(each, out, erasesVariables));
            });
  }

  private static void copyMethod(MethodModel method, ClassBuilder type, boolean erasesVariables) {
    type.withMethod(
        method.methodName(),
        method.methodType(),
        method.flags().flagsMask(),
        out ->
            method
                .code()
                .map(code -> stepsOf(code, erasesVariables))
                .ifPresent(steps -> out.withCode(code -> steps.forEach(each -> copy(each, code)))));
  }

  private static List<CodeElement> stepsOf(CodeModel code, boolean erasesVariables) {
    List<CodeElement> steps =
        code.elementStream()
            .filter(each ->
                each instanceof Instruction
                    || each instanceof LabelTarget
                    || each instanceof ExceptionCatch)
            .toList();
    return erasesVariables ? LocalVariables.erase(steps) : steps;
  }

  /** Loads constants again, because the instruction depends on their place in the old pool. */
  private static void copy(CodeElement step, CodeBuilder code) {
    if (step instanceof ConstantInstruction constant) {
      code.loadConstant(constant.constantValue());
    } else {
      code.with(step);
    }
  }
}
