package io.cusinart.core.analysis;

import static io.cusinart.core.analysis.ContainerMethods.names;
import static java.util.Objects.requireNonNull;

import java.lang.classfile.Attributes;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DynamicConstantDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The values that the initializer of a class gives to its static fields. They are computed without
 * running any of the program's code, and so only from constants and simple factories of the JDK.
 * Not thread-safe.
 */
final class InitialValues {

  /** The factories whose results depend only on their arguments. */
  private static final Set<String> FACTORIES =
      names(
          """
          asList empty emptyList emptyMap emptySet get newKeySet of ofDays ofHours ofMillis
          ofMinutes ofSeconds synchronizedList synchronizedMap synchronizedSet valueOf\
          """);

  private static final Set<String> VALUE_CLASSES =
      names(
          """
          java/math/BigDecimal java/math/BigInteger java/nio/file/Path java/nio/file/Paths
          java/time/Duration java/time/LocalDate java/util/Arrays java/util/Collections
          java/util/Optional\
          """);

  private static final Set<String> NAME_READERS =
      names("desiredAssertionStatus getLog getLogger getName getSimpleName");

  private static final int MAX_ARRAY_LENGTH = 1 << 22;

  /** An operand that is not known, or an object whose constructor has not run. */
  private static final Object UNKNOWN = new Object();

  private final ProgramClasses classes;
  private final Class<?> type;
  private final Map<String, @Nullable Object> assigned = new HashMap<>();

  /** The top of the stack, as far as it was computed from known values. */
  private final List<@Nullable Object> stack = new ArrayList<>();

  /** True if the initializer passes its class to code that may set the fields by reflection. */
  private boolean reflective;

  private InitialValues(ProgramClasses classes, Class<?> type) {
    this.classes = classes;
    this.type = type;
    MethodCode initializer = classes.declared(type, "<clinit>", "()V");
    if (initializer != null) {
      evaluate(initializer);
    }
  }

  /** Returns values that equal the initial ones, for the static fields of which that is known. */
  static Map<String, @Nullable Object> of(ProgramClasses classes, Class<?> type) {
    var first = new InitialValues(classes, type);
    // A value with a part that is compared by identity differs even from its own repetition.
    var second = new InitialValues(classes, type);
    var known = new HashMap<String, @Nullable Object>();
    for (FieldModel each :
        first.reflective ? List.<FieldModel>of() : classes.modelOf(type).fields()) {
      String name = each.fieldName().stringValue();
      TypeKind kind = TypeKind.from(each.fieldTypeSymbol());
      Object value = first.assigned.get(name);
      if (!first.assigned.containsKey(name)) {
        if (each.findAttribute(Attributes.constantValue()).isEmpty()) {
          known.put(name, defaultOf(kind));
        }
      } else if (!UNKNOWN.equals(value) && areEqual(value, second.assigned.get(name))) {
        known.put(name, narrow(value, kind));
      }
    }
    return known;
  }

  /** Tests if two values have the same content. */
  static boolean areEqual(@Nullable Object first, @Nullable Object second) {
    return Objects.deepEquals(contentOf(first), contentOf(second));
  }

  /** Replaces the containers that have no equality by content. */
  private static @Nullable Object contentOf(@Nullable Object value) {
    if (value instanceof Queue || (value instanceof Collection && !hasEquality(value))) {
      return Arrays.asList(((Collection<?>) value).toArray());
    } else if (value instanceof Object[] array) {
      return Arrays.stream(array).map(InitialValues::contentOf).toArray();
    }
    boolean byText =
        value != null
            && (Variable.isAtomic(value.getClass())
                || value instanceof StringBuilder
                || value instanceof StringBuffer);
    return byText ? String.valueOf(value) : value;
  }

  private static boolean hasEquality(Object collection) {
    return collection instanceof List || collection instanceof Set;
  }

  private static @Nullable Object defaultOf(TypeKind kind) {
    return switch (kind) {
      case REFERENCE -> null;
      case LONG -> (Object) 0L;
      case FLOAT -> (Object) 0f;
      case DOUBLE -> (Object) 0d;
      default -> narrow(0, kind);
    };
  }

  /** The JVM computes with all small types as with integers. */
  private static @Nullable Object narrow(@Nullable Object value, TypeKind kind) {
    if (!(value instanceof Integer number)) {
      return value;
    }
    return switch (kind) {
      case BOOLEAN -> (Object) (number != 0);
      case CHAR -> (Object) (char) number.intValue();
      case BYTE -> (Object) number.byteValue();
      case SHORT -> (Object) number.shortValue();
      default -> value;
    };
  }

  private void evaluate(MethodCode code) {
    int conditionalUntil = 0;
    for (int i = 0; i < code.instructions.size(); i++) {
      Instruction instruction = code.instructions.get(i);
      for (int target : code.targetsOf(instruction)) {
        conditionalUntil = Math.max(conditionalUntil, target);
      }
      for (MethodCode.Handler each : code.handlers) {
        conditionalUntil = Math.max(conditionalUntil, each.start() == i ? each.target() : 0);
      }
      reflective |= passesOwnClass(code, i);
      if (code.startsBlock(i) || i < conditionalUntil) {
        stack.clear();
      }
      if (instruction.opcode() == Opcode.PUTSTATIC) {
        assign((FieldInstruction) instruction);
      } else if (!tryStep(instruction)) {
        stack.clear();
      }
    }
  }

  private boolean passesOwnClass(MethodCode code, int index) {
    return code.instructions.get(index) instanceof ConstantInstruction constant
        && constant.constantValue() instanceof ClassDesc literal
        && literal.descriptorString().equals(type.descriptorString())
        && !(code.instructions.get(index + 1) instanceof InvokeInstruction call
            && NAME_READERS.contains(call.name().stringValue()));
  }

  private void assign(FieldInstruction put) {
    String name = put.name().stringValue();
    if (type.equals(classes.find(put.owner().asInternalName()))) {
      boolean known = stack.size() == 1 && !assigned.containsKey(name);
      assigned.put(name, known ? stack.getFirst() : UNKNOWN);
    }
    stack.clear();
  }

  private boolean tryStep(Instruction instruction) {
    try {
      return step(instruction);
    } catch (ReflectiveOperationException | IllegalArgumentException _) {
      return false;
    }
  }

  private boolean step(Instruction instruction) throws ReflectiveOperationException {
    if (instruction instanceof ConstantInstruction constant) {
      Object value = constant.constantValue();
      boolean isNull = constant.opcode() == Opcode.ACONST_NULL;
      stack.add(isNull ? null : value);
      return isNull || !(value instanceof ClassDesc || value instanceof DynamicConstantDesc);
    } else if (instruction instanceof NewObjectInstruction) {
      return stack.add(UNKNOWN);
    } else if (instruction instanceof FieldInstruction get && get.opcode() == Opcode.GETSTATIC) {
      return pushConstant(get);
    } else if (instruction instanceof InvokeInstruction call) {
      return invoke(call);
    } else if (stack.isEmpty()) {
      return false;
    } else if (instruction instanceof NewPrimitiveArrayInstruction array) {
      return createArray(array.typeKind().upperBound().arrayType(), 1);
    } else if (instruction instanceof NewReferenceArrayInstruction array) {
      return createArray(array.componentType().asSymbol().arrayType(), 1);
    } else if (instruction instanceof NewMultiArrayInstruction array) {
      return createArray(array.arrayType().asSymbol(), array.dimensions());
    } else if (instruction.opcode().kind() == Opcode.Kind.ARRAY_STORE) {
      return storeElement();
    }
    return instruction.opcode() == Opcode.DUP
        ? stack.add(stack.getLast())
        : instruction.opcode() == Opcode.CHECKCAST;
  }

  /** Pushes a constant of one of the program's enums, or one such as {@code BigDecimal.ZERO}. */
  private boolean pushConstant(FieldInstruction get) throws ReflectiveOperationException {
    String owner = get.owner().asInternalName();
    Class<?> own = classes.find(owner);
    Field field = null;
    if (own != null && own != type && own.isEnum() && HarmlessInitializers.include(classes, own)) {
      field = Fields.declared(own, get.name().stringValue());
    } else if (isValueClass(owner)) {
      field = jdkClass(get.owner().asSymbol()).getField(get.name().stringValue());
    }
    return field != null
        && (own == null || field.isEnumConstant())
        && stack.add(Fields.read(field, null));
  }

  static boolean isValueClass(String name) {
    return VALUE_CLASSES.contains(name)
        || LibraryMethods.isConstantClass(name)
        || (name.startsWith("java/") && ContainerMethods.isContainerClass(name));
  }

  private static Class<?> jdkClass(ClassDesc type) throws ReflectiveOperationException {
    return type.resolveConstantDesc(MethodHandles.publicLookup());
  }

  private boolean createArray(ClassDesc type, int dimensions) throws ReflectiveOperationException {
    int[] lengths = new int[dimensions];
    long total = 1;
    ClassDesc component = type;
    for (int i = dimensions - 1; i >= 0; i--) {
      lengths[i] = !stack.isEmpty() && stack.removeLast() instanceof Integer length ? length : -1;
      total *= Math.max(1, lengths[i]);
      if (lengths[i] < 0 || total > MAX_ARRAY_LENGTH) {
        return false;
      }
      component = component.componentType();
    }
    boolean ofJdk = component.isPrimitive() || component.equals(ConstantDescs.CD_String);
    return stack.add(Array.newInstance(ofJdk ? jdkClass(component) : Object.class, lengths));
  }

  private boolean storeElement() {
    if (stack.size() < 3 || stack.contains(null)) {
      return false;
    }
    Object value = stack.removeLast();
    Object position = stack.removeLast();
    Object array = requireNonNull(stack.removeLast());
    if (position instanceof Integer index && array.getClass().isArray() && !UNKNOWN.equals(value)) {
      Array.set(array, index, narrow(value, TypeKind.from(array.getClass().componentType())));
      return true;
    }
    return false;
  }

  private boolean invoke(InvokeInstruction call) throws ReflectiveOperationException {
    String name = call.name().stringValue();
    String owner = call.owner().asInternalName();
    if (owner.startsWith("kotlin/collections/") && name.startsWith("empty")) {
      return stack.add(
          name.equals("emptyMap") ? Map.of() : name.equals("emptySet") ? Set.of() : List.of());
    }
    boolean constructs = name.equals("<init>");
    int count = call.typeSymbol().parameterCount();
    if (!isValueClass(owner)
        || !(constructs || (call.opcode() == Opcode.INVOKESTATIC && FACTORIES.contains(name)))
        || stack.size() < count + (constructs ? 2 : 0)) {
      return false;
    }
    Class<?>[] types =
        MethodType.fromMethodDescriptorString(call.type().stringValue(), null).parameterArray();
    var arguments = new @Nullable Object[count];
    for (int i = count - 1; i >= 0; i--) {
      arguments[i] = narrow(stack.removeLast(), TypeKind.from(types[i]));
      if (UNKNOWN.equals(arguments[i])) {
        return false;
      }
    }
    Class<?> target = jdkClass(call.owner().asSymbol());
    if (!constructs) {
      return stack.add(target.getMethod(name, types).invoke(null, arguments));
    }
    stack.subList(stack.size() - 2, stack.size()).clear();
    return stack.add(target.getConstructor(types).newInstance(arguments));
  }
}
