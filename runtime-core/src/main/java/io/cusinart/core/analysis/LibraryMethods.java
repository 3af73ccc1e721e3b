package io.cusinart.core.analysis;

import static io.cusinart.core.analysis.ContainerMethods.names;

import io.cusinart.core.analysis.Variable.Kind;
import io.cusinart.core.analysis.Variable.Role;
import io.cusinart.core.analysis.Variable.Source;
import java.lang.constant.ClassDesc;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The effects of calls that leave the program's classes. Only common methods of the JDK and of
 * Kotlin's library are known; any other lets its arguments escape. Not thread-safe.
 */
final class LibraryMethods {

  private static final Set<String> CONSTANT_CLASSES =
      names(
          """
          java/lang/Boolean java/lang/Byte java/lang/Character java/lang/Double java/lang/Float
          java/lang/Integer java/lang/Long java/lang/Number java/lang/Short java/lang/String\
          """);

  private static final Set<String> GENERATOR_TYPES =
      names("Ljava/util/Random; Ljava/util/random/RandomGenerator; Lkotlin/random/Random;");

  /** The static methods for arrays and collections that change their first argument. */
  private static final Set<String> WRITERS =
      names("addAll fill fill$default parallelSort reverse setAll shuffle sort swap");

  /** The static methods for arrays and collections that change no argument, and keep none. */
  private static final Set<String> READERS =
      names(
          """
          binarySearch collectionSizeOrDefault compare contains copyOf copyOfRange deepToString
          disjoint equals first frequency getIndices getLastIndex getOrNull getValue hashCode
          indexOf joinToString$default last max maxOrNull min minOrNull mismatch sorted stream
          sum sumOfDouble sumOfInt sumOfLong toList toSet toString\
          """);

  private static final Set<String> PROPERTY_READERS =
      names("getBoolean getInteger getLong getProperty");

  /** The first site at which a task evidently reads each system property. */
  final Map<String, Site> propertyReads = new LinkedHashMap<>();

  /** The system properties that a task may set, with {@link CodeSummary#ANY_PROPERTY}. */
  final Set<String> propertyWrites = new HashSet<>();

  /** True if the code may change a map through an entry, whose origin is not followed. */
  boolean setsEntries;

  private final CallGraph calls;

  LibraryMethods(CallGraph calls) {
    this.calls = calls;
  }

  /** Tests if an internal name is that of {@code String} or of a box. */
  static boolean isConstantClass(String name) {
    return CONSTANT_CLASSES.contains(name);
  }

  /** Tests if the methods of a class only compute with numbers and texts. */
  static boolean isPure(String name) {
    return isConstantClass(name)
        || name.equals("java/lang/Math")
        || name.equals("java/time/Duration")
        || name.equals("kotlin/jvm/internal/Intrinsics");
  }

  /** Follows a call, and returns its result. */
  Value invoke(Call call) {
    String owner = call.owner();
    String name = call.name();
    if (owner.startsWith("java/lang/") && call.dispatch() == Call.Dispatch.STATIC) {
      recordProperty(call);
    }
    setsEntries |= name.equals("setValue") && owner.startsWith("java/util/");
    if (call.arguments().isEmpty() || isWithoutEffect(call)) {
      return name.startsWith("requireNonNull") ? call.arguments().getFirst() : Value.UNKNOWN;
    } else if (isPure(owner) && !name.equals("getChars") && !name.equals("toChars")) {
      return compute(call.arguments());
    } else if (owner.startsWith("java/") || owner.startsWith("kotlin/")) {
      invokeOfPlatform(call.withArguments(withoutGenerators(call)));
    } else {
      calls.escape(Value.anyOf(call.arguments()));
    }
    return Value.UNKNOWN;
  }

  private static boolean isWithoutEffect(Call call) {
    return switch (call.owner()) {
      case "java/util/Objects" -> call.name().equals("requireNonNull");
      case "java/lang/Object" -> call.name().equals("getClass") || call.name().equals("<init>");
      case "java/lang/System" -> call.name().equals("identityHashCode");
      case "kotlin/jvm/internal/Intrinsics" -> call.name().startsWith("check");
      default -> false;
    };
  }

  private void recordProperty(Call call) {
    Object first = call.arguments().isEmpty() ? null : call.arguments().getFirst().constant;
    if (PROPERTY_READERS.contains(call.name())) {
      if (first instanceof String property && call.caller().reach() != Reach.POSSIBLE) {
        propertyReads.putIfAbsent(property, call.caller().site());
      }
    } else if (call.owner().equals("java/lang/System") && call.name().contains("Propert")) {
      propertyWrites.add(first instanceof String property ? property : CodeSummary.ANY_PROPERTY);
    }
  }

  private void invokeOfPlatform(Call call) {
    List<Value> arguments = call.arguments();
    Value all = Value.anyOf(arguments);
    String owner = call.owner();
    String name = call.name();
    boolean utility =
        call.dispatch() == Call.Dispatch.STATIC
            && (owner.startsWith("java/util/") || owner.startsWith("kotlin/collections/"));
    if (name.equals("sleep") || name.equals("parkNanos")) {
      for (Source each : all.sources) { // Equal delays leave the results as they are.
        if (each.variable().kind != Kind.GENERATOR) {
          calls.escape(Value.of(each));
        }
      }
    } else if (owner.equals("java/lang/System") && name.equals("arraycopy")) {
      copyFrom(arguments.get(0).or(arguments.get(1)).or(arguments.get(3)).or(arguments.get(4)));
      calls.containers.write(arguments.get(2), Value.NONE, call.caller());
    } else if (utility && WRITERS.contains(name)) {
      copyFrom(Value.anyOf(arguments.subList(1, arguments.size())));
      calls.containers.write(arguments.getFirst(), Value.NONE, call.caller());
    } else if (utility ? READERS.contains(name) : readsArguments(call)) {
      copyFrom(all);
    } else {
      calls.escape(all);
    }
  }

  private static boolean readsArguments(Call call) {
    return call.name().startsWith("print")
        || call.name().equals("append")
        || (ContainerMethods.isContainerClass(call.owner())
            && !call.owner().startsWith("java/util/concurrent/atomic/")
            && (call.name().equals("<init>") || call.name().endsWith("All")));
  }

  /** Records the draws of a method such as {@code shuffle}, and returns its other arguments. */
  private static List<Value> withoutGenerators(Call call) {
    Value[] arguments = call.arguments().toArray(new Value[0]);
    int index = arguments.length - call.type().parameterCount();
    boolean draws = call.name().startsWith("shuffle") || call.name().equals("random");
    for (ClassDesc parameter : call.type().parameterList()) {
      if (draws && GENERATOR_TYPES.contains(parameter.descriptorString())) {
        for (Source each : arguments[index].sources) {
          each.variable().add(each.role == Role.SELF ? Use.READ : Use.ESCAPE);
          each.variable()
              .add(Use.ADVANCE, each.role == Role.SELF ? call.caller().evidence() : null);
        }
        arguments[index] = Value.UNKNOWN;
      }
      index++;
    }
    return List.of(arguments);
  }

  /** Follows a call whose receiver is a generator. */
  Value invokeOnGenerator(Variable generator, Call call) {
    String name = call.name();
    calls.escape(Value.anyOf(call.parameters()).as(Role.RESULT));
    if (name.equals("setSeed")) {
      generator.add(Use.RESET);
      return Value.UNKNOWN;
    } else if (!name.startsWith("next") && !Set.of("ints", "longs", "doubles").contains(name)) {
      return invoke(call);
    }
    generator.add(Use.ADVANCE, call.caller().evidence());
    if (name.equals("nextBytes")) {
      generator.add(Use.READ);
      calls.escape(Value.anyOf(call.parameters()));
    }
    return generator.as(Role.RESULT);
  }

  /** Returns the number or the text that is computed from some values. */
  Value compute(List<Value> operands) {
    Value result = Value.UNKNOWN;
    for (Source each : Value.anyOf(operands).sources) {
      if (each.role == Role.RESULT || each.role == Role.ELEMENT) {
        result = result.or(each.variable().as(Role.RESULT));
      } else {
        inspect(Value.of(each));
      }
    }
    return result;
  }

  /** Records a use as a key or a text, which calls only {@code equals} and its relatives. */
  void inspect(Value value) {
    for (Source each : value.sources) {
      if (each.variable().kind == Kind.HOLDER) {
        calls.escape(Value.of(each));
      } else {
        each.variable().add(Use.READ);
      }
    }
  }

  /** Records that a method reads containers without changing them, and may keep their elements. */
  void copyFrom(Value value) {
    inspect(value);
    value.markElementsEscaped();
  }
}
