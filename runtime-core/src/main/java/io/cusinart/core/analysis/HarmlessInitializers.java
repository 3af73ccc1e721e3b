package io.cusinart.core.analysis;

import static io.cusinart.core.analysis.ContainerMethods.names;

import java.lang.classfile.Instruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the static initializers that a check may start by reading a field. Java cannot tell if one
 * has run, and some load what only workers have. Not thread-safe.
 */
final class HarmlessInitializers {

  /** The prefixes of further classes that an initializer may use without a noticeable effect. */
  private static final Set<String> HARMLESS =
      names(
          """
          java/lang/Class java/lang/Enum java/lang/Math java/lang/Object java/lang/ThreadLocal
          java/text/ java/time/ java/util/Comparator java/util/Locale java/util/Objects
          java/util/Random java/util/concurrent/locks/ java/util/logging/Logger java/util/regex/
          kotlin/Lazy kotlin/Tuples kotlin/collections/ kotlin/enums/ kotlin/jvm/ kotlin/text/
          org/slf4j/\
          """);

  private final ProgramClasses classes;
  private final Set<Object> visited = new HashSet<>();

  private HarmlessInitializers(ProgramClasses classes) {
    this.classes = classes;
  }

  /** Tests if the initialization of a class has no loop, and no effect outside the program. */
  static boolean include(ProgramClasses classes, Class<?> type) {
    return new HarmlessInitializers(classes).isHarmless(type);
  }

  private boolean isHarmless(@Nullable Class<?> owner) {
    if (owner == null || !visited.add(owner)) {
      return true;
    } else if (!classes.contains(owner)) {
      return Fields.isJdk(owner);
    }
    MethodCode initializer = classes.declared(owner, "<clinit>", "()V");
    return isHarmless(owner.getSuperclass()) && (initializer == null || isHarmless(initializer));
  }

  private boolean isHarmless(MethodCode code) {
    int count = visited.add(code) ? code.instructions.size() : 0;
    for (int i = 0; i < count; i++) {
      Instruction instruction = code.instructions.get(i);
      for (int target : code.targetsOf(instruction)) {
        if (target <= i) {
          return false;
        }
      }
      if (instruction instanceof FieldInstruction access
          ? !isHarmless(access.owner().asInternalName(), null)
          : instruction instanceof InvokeInstruction call
              && !isHarmless(call.owner().asInternalName(), call)) {
        return false;
      }
    }
    return true;
  }

  private boolean isHarmless(String owner, @Nullable InvokeInstruction call) {
    Class<?> own = classes.find(owner);
    if (own == null) {
      return InitialValues.isValueClass(owner) || HARMLESS.stream().anyMatch(owner::startsWith);
    } else if (call == null) {
      return isHarmless(own);
    }
    MethodCode method = classes.resolve(own, call.name().stringValue(), call.type().stringValue());
    return method != null && isHarmless(own) && isHarmless(method);
  }
}
