package io.cusinart.core.analysis;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.analysis.Variable.Kind;
import io.cusinart.core.analysis.Variable.Role;
import io.cusinart.core.analysis.Variable.Source;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@link Variable} for each field that the code of one function uses, from the objects
 * that the function has. Not thread-safe.
 */
final class FieldAccesses {

  private static final int MAX_VARIABLES = 256;

  /** The methods by which a class makes its copy differ from the original. */
  private static final Set<String> SERIAL_METHODS =
      Set.of("readExternal", "readObject", "readResolve", "writeObject", "writeReplace");

  /** The function and its variables, each after its parent. */
  final List<Variable> variables = new ArrayList<>();

  final Map<Field, Variable> statics = new LinkedHashMap<>();

  /** The first site at which a task evidently reads each static field. */
  final Map<Field, Site> staticReads = new LinkedHashMap<>();

  private final CallGraph calls;
  private final ProgramClasses classes;
  private final List<@Nullable Object> objects = new ArrayList<>();

  /** The generators that the code stores in a field of the objects that it creates. */
  private final Map<Field, Value> storedGenerators = new HashMap<>();

  FieldAccesses(CallGraph calls, ProgramClasses classes) {
    this.calls = calls;
    this.classes = classes;
  }

  Variable addFunction(Object function) {
    return add(null, null, function, Kind.HOLDER);
  }

  private Variable add(
      @Nullable Variable parent, @Nullable Field field, @Nullable Object value, Kind kind) {
    Class<?> type = value == null ? null : value.getClass();
    var variable = new Variable(parent, field, type, kind, variables.size());
    variables.add(variable);
    objects.add(value);
    if (type != null && !type.isHidden() && classes.contains(type)) {
      calls.initialize(type);
      if (value instanceof Enum || hasSerialMethods(type)) { // The task gets no plain copy.
        calls.escape(variable.as(Role.SELF));
      }
    }
    return variable;
  }

  private boolean hasSerialMethods(Class<?> type) {
    for (Class<?> each = type; classes.contains(each); each = each.getSuperclass()) {
      for (MethodModel method : classes.modelOf(each).methods()) {
        if (SERIAL_METHODS.contains(method.methodName().stringValue())) {
          return true;
        }
      }
    }
    return false;
  }

  Object objectOf(Variable holder) {
    return requireNonNull(objects.get(holder.index));
  }

  private Kind kindOf(@Nullable Object value) {
    if (value == null) {
      return Kind.OTHER;
    }
    Class<?> type = value.getClass();
    if (Variable.isContainer(type)) {
      return Kind.CONTAINER;
    } else if (Variable.isGenerator(type)) {
      return Kind.GENERATOR;
    }
    boolean followed =
        type.isHidden()
            ? LambdaForm.isLambda(type) && classes.contains(type)
            : classes.contains(type) || type.getName().equals("kotlin.jvm.internal.Ref$ObjectRef");
    return followed ? Kind.HOLDER : Kind.OTHER;
  }

  /** Returns the value of a holder's field. */
  Value valueOf(Variable holder, Field field) {
    if (Fields.isConstant(field.getType())) {
      return Value.UNKNOWN;
    }
    Variable child = holder.children.get(field);
    if (child == null) {
      if (variables.size() >= MAX_VARIABLES || isOnPath(field, holder)) {
        calls.escape(holder.as(Role.SELF));
        return Value.UNKNOWN;
      }
      boolean sent = !Modifier.isTransient(field.getModifiers());
      Object value = Fields.read(field, objectOf(holder));
      child = add(holder, field, value, sent ? kindOf(value) : Kind.OTHER);
      child.name = field.getDeclaringClass().isHidden() ? null : field.getName();
      child.direct = holder.parent == null || field.getDeclaringClass().isHidden();
      holder.children.put(field, child);
    }
    return child.kind == Kind.OTHER ? Value.UNKNOWN : child.as(Role.SELF);
  }

  /** A linked structure would have a variable for each of its objects. */
  private static boolean isOnPath(Field field, Variable holder) {
    for (Variable each = holder; each != null; each = each.parent) {
      if (field.equals(each.field)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Field fieldOf(FieldInstruction access, Variable holder) {
    String name = access.name().stringValue();
    if (holder.kind != Kind.HOLDER) {
      return null;
    }
    return access.owner().asInternalName().startsWith("kotlin/")
        ? Fields.declared(objectOf(holder).getClass(), name)
        : fieldOf(access);
  }

  private @Nullable Field fieldOf(FieldInstruction access) {
    return classes.fieldOf(
        classes.find(access.owner().asInternalName()), access.name().stringValue());
  }

  /**
   * Returns what is known about stored generators. If that grows, earlier reads have missed one.
   */
  Map<Field, Value> storedGenerators() {
    return new HashMap<>(storedGenerators);
  }

  Value get(FieldInstruction access, Value target) {
    boolean primitive = access.typeSymbol().isPrimitive();
    Value result = target.unknown ? Value.UNKNOWN : Value.NONE;
    if (target.unknown && !storedGenerators.isEmpty()) {
      result = result.or(storedGenerators.getOrDefault(fieldOf(access), Value.NONE));
    }
    for (Source each : target.sources) {
      Variable variable = each.variable();
      Field field = each.role == Role.SELF ? fieldOf(access, variable) : null;
      if (field != null) {
        variable.add(Use.READ);
        result = result.or(valueOf(variable, field));
      } else if (variable.kind == Kind.CONTAINER) {
        boolean constant = primitive || access.type().equalsString("Ljava/lang/String;");
        result = result.or(variable.as(constant ? Role.RESULT : Role.ELEMENT));
      } else {
        calls.escape(Value.of(each));
        result = result.or(Value.UNKNOWN);
      }
    }
    return result;
  }

  void put(FieldInstruction access, Value target, Value value, Call.Caller caller) {
    if (access.owner().asInternalName().startsWith("kotlin/jvm/internal/Ref$")) {
      calls.containers.write(target, value, caller);
      if (access.typeSymbol().isPrimitive()) {
        return;
      }
    }
    Field ofNewObject = target.sources.isEmpty() && value.isGenerator() ? fieldOf(access) : null;
    if (ofNewObject != null) {
      storedGenerators.merge(ofNewObject, value, Value::or);
      return;
    }
    calls.escape(value);
    for (Source each : target.sources) {
      Field field = each.role == Role.SELF ? fieldOf(access, each.variable()) : null;
      calls.escape(field == null ? Value.of(each) : valueOf(each.variable(), field));
    }
  }

  private @Nullable Variable staticOf(FieldInstruction access) {
    Field field = fieldOf(access);
    if (field == null) {
      return null;
    }
    calls.initialize(field.getDeclaringClass());
    Variable variable = statics.get(field);
    if (variable == null) {
      Kind kind = Variable.isContainer(field.getType()) ? Kind.CONTAINER : Kind.OTHER;
      variable = new Variable(null, field, field.getType(), kind, -1);
      statics.put(field, variable);
    }
    return variable;
  }

  Value getStatic(FieldInstruction access, Call.Caller caller) {
    Variable variable = staticOf(access);
    if (variable == null) {
      return Value.UNKNOWN;
    }
    if (caller.reach() != Reach.POSSIBLE) {
      staticReads.putIfAbsent(requireNonNull(variable.field), caller.site());
    }
    return variable.kind == Kind.CONTAINER ? variable.as(Role.SELF) : Value.UNKNOWN;
  }

  /** The assignments in a field's own initializer are left to {@link InitialValues}. */
  void putStatic(FieldInstruction access, Value value, MethodCode method) {
    calls.escape(value);
    Variable variable = staticOf(access);
    if (variable != null
        && !(method.name.equals("<clinit>")
            && method.owner == requireNonNull(variable.field).getDeclaringClass())) {
      variable.add(Use.ESCAPE);
    }
  }
}
