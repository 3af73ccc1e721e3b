package io.cusinart.core.code;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Removes the effect of {@code javac -g} on instructions: only with that option does a constant get
 * a local variable, which nothing reads, and which changes the slots of the later ones. Pure.
 */
final class LocalVariables {
  private LocalVariables() {}

  /** Tests if a class was compiled with the option. */
  static boolean areListedIn(ClassModel type) {
    return type.methods().stream()
        .flatMap(each -> each.code().stream())
        .anyMatch(code -> code.findAttribute(Attributes.localVariableTable()).isPresent());
  }

  /** Returns the code without stores of constants that are not read, and with all slots as 0. */
  static List<CodeElement> erase(List<CodeElement> code) {
    var reversed = new ArrayList<CodeElement>();
    Set<Integer> readLater = new HashSet<>();
    for (int i = code.size() - 1; i >= 0; i--) {
      switch (code.get(i)) {
        case LoadInstruction load -> {
          readLater.add(load.slot());
          reversed.add(LoadInstruction.of(load.typeKind(), 0));
        }
        case IncrementInstruction increment -> {
          readLater.add(increment.slot());
          reversed.add(IncrementInstruction.of(0, increment.constant()));
        }
        case StoreInstruction store -> {
          boolean read = readLater.remove(store.slot());
          if (!read && i > 0 && code.get(i - 1) instanceof ConstantInstruction) {
            i--;
          } else {
            reversed.add(StoreInstruction.of(store.typeKind(), 0));
          }
        }
        case CodeElement other -> reversed.add(other);
      }
    }
    return reversed.reversed();
  }
}
