package io.cusinart.core.serialization;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds the fields of {@code this} that a lambda uses, also through the methods of its class. A
 * lambda captures the whole object, whose other fields do not concern its tasks. Thread-safe.
 */
final class LambdaFields {

  /** For each class of lambdas, the fields that it uses, once these are known. */
  private static final ClassValue<AtomicReference<List<Field>>> USED =
      new ClassValue<>() {
        @Override
        protected AtomicReference<List<Field>> computeValue(Class<?> type) {
          return new AtomicReference<>();
        }
      };

  private LambdaFields() {}

  /** Tests if a function is a lambda of the owner's class, and uses a field with this value. */
  @SuppressWarnings("ReferenceEquality") // An equal object is another variable.
  static boolean uses(Object function, Object owner, Object value) {
    if (!ClassPolicy.isLambda(function.getClass())) {
      return false;
    }
    List<Field> fields =
        USED.get(function.getClass()).updateAndGet(known -> known != null ? known : find(function));
    return fields.stream()
        .anyMatch(each ->
            each.getDeclaringClass().isInstance(owner)
                && FieldsSerializer.get(each, owner) == value);
  }

  /** Returns no fields if the code cannot be read. */
  private static List<Field> find(Object lambda) {
    try {
      Method writeReplace = lambda.getClass().getDeclaredMethod("writeReplace");
      writeReplace.setAccessible(true);
      var form = (SerializedLambda) writeReplace.invoke(lambda);
      String owner = form.getCapturingClass();
      if (!form.getImplClass().equals(owner)) {
        return List.of();
      }
      Class<?> type =
          Class.forName(owner.replace('/', '.'), false, lambda.getClass().getClassLoader());
      try (InputStream code = type.getResourceAsStream("/" + owner + ".class")) {
        if (code == null) {
          return List.of();
        }
        Set<String> names =
            namesUsedBy(
                ClassFile.of().parse(code.readAllBytes()),
                form.getImplMethodName() + form.getImplMethodSignature());
        return Arrays.stream(type.getDeclaredFields())
            .filter(each -> names.contains(each.getName()) && each.trySetAccessible())
            .toList();
      }
    } catch (ReflectiveOperationException | IOException | IllegalArgumentException _) {
      return List.of();
    }
  }

  /** Returns the own instance fields that a method reads, given by its name and descriptor. */
  private static Set<String> namesUsedBy(ClassModel type, String start) {
    var fields = new HashSet<String>();
    var visited = new HashSet<String>();
    Queue<String> pending = new ArrayDeque<>(List.of(start));
    for (String next; (next = pending.poll()) != null; ) {
      for (CodeElement element : visited.add(next) ? codeOf(type, next) : List.<CodeElement>of()) {
        switch (element) {
          case FieldInstruction field
              when field.opcode() == Opcode.GETFIELD && field.owner().equals(type.thisClass()) ->
              fields.add(field.name().stringValue());
          case InvokeInstruction call when call.owner().equals(type.thisClass()) ->
              pending.add(call.name().stringValue() + call.type().stringValue());
          case InvokeDynamicInstruction inner -> {
            for (var argument : inner.bootstrapArgs()) {
              if (argument instanceof DirectMethodHandleDesc body
                  && body.owner().equals(type.thisClass().asSymbol())) {
                pending.add(body.methodName() + body.lookupDescriptor());
              }
            }
          }
          default -> {}
        }
      }
    }
    return fields;
  }

  private static List<CodeElement> codeOf(ClassModel type, String method) {
    return type.methods().stream()
        .filter(each ->
            method.equals(each.methodName().stringValue() + each.methodType().stringValue()))
        .flatMap(each -> each.code().stream())
        .flatMap(code -> code.elementStream())
        .toList();
  }
}
