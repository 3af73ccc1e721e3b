package io.cusinart.state.internal.handles;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Recognizes canonical constructors that at most validate and copy their arguments. Stateless. */
final class RecordConstructor {
  /** Static methods of {@code java.util} that return something equal to their only argument. */
  private static final Set<String> COPIES = Set.of("copyOf", "requireNonNull");

  /** Methods of the JDK that change no collection. */
  private static final Set<String> CHECKS =
      Set.of("<init>", "requireNonNull", "isEmpty", "isBlank", "size", "length");

  private RecordConstructor() {}

  /**
   * Returns true if each field of a record is certain to equal the argument for it.
   *
   * @param classFile empty if it is not available
   */
  static boolean keepsArguments(Class<?> type, byte[] classFile) {
    RecordComponent[] components = type.getRecordComponents();
    var slots = new HashMap<String, Integer>();
    int slot = 1;
    for (RecordComponent each : components) {
      slots.put(each.getName(), slot);
      slot += TypeKind.from(each.getType()).slotSize();
    }
    List<Class<?>> types =
        Arrays.stream(components).<Class<?>>map(RecordComponent::getType).toList();
    List<CodeElement> code = classFile.length == 0 ? List.of() : codeOf(classFile, types);
    return !code.isEmpty()
        && assignsOnlyArguments(code, slots)
        && (types.stream().allMatch(RecordConstructor::isImmutable)
            || code.stream().noneMatch(RecordConstructor::mayMutate));
  }

  /** Returns the instructions and branch targets, without casts and copies. */
  private static List<CodeElement> codeOf(byte[] classFile, List<Class<?>> parameters) {
    String descriptor = MethodType.methodType(void.class, parameters).descriptorString();
    return ClassFile.of(
            ClassFile.DebugElementsOption.DROP_DEBUG, ClassFile.LineNumbersOption.DROP_LINE_NUMBERS)
        .parse(classFile)
        .methods()
        .stream()
        .filter(method ->
            method.methodName().equalsString("<init>")
                && method.methodType().equalsString(descriptor))
        .flatMap(method -> method.code().stream())
        .flatMap(code -> code.elementStream())
        .filter(each -> !keepsOperand(each))
        .toList();
  }

  private static boolean keepsOperand(CodeElement element) {
    return switch (element) {
      case TypeCheckInstruction check -> check.opcode() == Opcode.CHECKCAST;
      case InvokeInstruction call ->
          call.owner().asInternalName().startsWith("java/util/")
              && COPIES.contains(call.name().stringValue())
              && call.typeSymbol().parameterCount() == 1;
      default -> false;
    };
  }

  private static boolean assignsOnlyArguments(List<CodeElement> code, Map<String, Integer> slots) {
    int loaded = -1;
    for (CodeElement each : code) {
      boolean changes =
          switch (each) {
            case StoreInstruction store ->
                slots.containsValue(store.slot()) && store.slot() != loaded;
            case IncrementInstruction increment -> slots.containsValue(increment.slot());
            case FieldInstruction field ->
                field.opcode() == Opcode.PUTFIELD
                    && slots.getOrDefault(field.name().stringValue(), 0) != loaded;
            default -> false;
          };
      if (changes) {
        return false;
      }
      loaded = each instanceof LoadInstruction load ? load.slot() : -1;
    }
    return true;
  }

  private static boolean isImmutable(Class<?> type) {
    return type.isPrimitive()
        || type.isEnum()
        || type == String.class
        || type == UUID.class
        || Number.class.isAssignableFrom(type)
        || type.getPackageName().equals("java.time");
  }

  private static boolean mayMutate(CodeElement element) {
    return element instanceof InvokeInstruction call
        && !(call.owner().asInternalName().startsWith("java/")
            && CHECKS.contains(call.name().stringValue()));
  }
}
