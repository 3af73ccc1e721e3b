package io.cusinart.core.analysis;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.analysis.Call.Caller;
import io.cusinart.core.analysis.Call.Dispatch;
import io.cusinart.core.analysis.Variable.Kind;
import io.cusinart.core.analysis.Variable.Role;
import io.cusinart.core.analysis.Variable.Source;
import java.lang.classfile.Instruction;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows the calls of one function through the program's classes. A method is interpreted once for
 * each combination of arguments. Not thread-safe.
 *
 * <p>A value that reaches code which cannot be followed escapes.
 */
final class CallGraph {

  /** Limits the time of an analysis to about a second in a cold JVM. */
  private static final int MAX_INSTRUCTIONS = 300_000;

  private static final int MAX_DEPTH = 60;

  /** Beyond this number of runs, the constants among a method's arguments are ignored. */
  private static final int MAX_RUNS_WITH_CONSTANTS = 8;

  final FieldAccesses fields;
  final ContainerMethods containers = new ContainerMethods(this);
  final LibraryMethods libraries = new LibraryMethods(this);

  private final ProgramClasses classes;
  private final Class<?> declaring;
  private final UnknownReceivers unknownReceivers;
  private final Set<Class<?>> initialized = new HashSet<>();
  private final Set<Variable> escaped = new HashSet<>();
  private final Map<MethodCode, Map<List<Object>, Run>> runs = new HashMap<>();
  private int instructions;
  private int depth;

  /** The interpretation of a method for some arguments. */
  private static final class Run {
    /** Null until it has ended. */
    @Nullable Value result;

    boolean recursive;
  }

  /** Creates the graph of a function in whose source this class stands. */
  CallGraph(ProgramClasses classes, Class<?> declaring) {
    this.classes = classes;
    this.declaring = declaring;
    this.fields = new FieldAccesses(this, classes);
    this.unknownReceivers = new UnknownReceivers(this, classes);
  }

  /**
   * Follows all that a worker may run for a function.
   *
   * @throws UnsupportedOperationException if the code is too large or cannot be read
   */
  void follow(Object function) {
    Variable root = fields.addFunction(function);
    initialize(declaring);
    Map<Field, Value> generators;
    do {
      generators = fields.storedGenerators();
      runs.clear();
      followEntries(root, function);
      unknownReceivers.followAll();
    } while (!generators.equals(fields.storedGenerators()));
  }

  private void followEntries(Variable root, Object function) {
    Site start = new Site(declaring.getName(), 0);
    if (function.getClass().isHidden()) {
      boolean isTask = LambdaForm.of(function).interfaceMethod().equals("execute");
      escape(invokeLambda(root, List.of(), new Caller(start, Reach.FUNCTION, isTask)));
    } else {
      for (Method each : Functions.methodsOf(function.getClass())) {
        var arguments =
            new ArrayList<>(Collections.nCopies(each.getParameterCount(), Value.UNKNOWN));
        arguments.addFirst(root.as(Role.SELF));
        var caller = new Caller(start, Reach.FUNCTION, each.getName().equals("execute"));
        escape(
            invoke(
                new Call(Dispatch.VIRTUAL, "", each.getName(), typeOf(each), arguments, caller)));
      }
    }
  }

  static MethodTypeDesc typeOf(Method method) {
    return MethodTypeDesc.ofDescriptor(
        MethodType.methodType(method.getReturnType(), method.getParameterTypes())
            .toMethodDescriptorString());
  }

  void countInstruction() {
    if (++instructions > MAX_INSTRUCTIONS || depth > MAX_DEPTH) {
      throw new UnsupportedOperationException("the function reaches too much code");
    }
  }

  /** Follows the static initializers that the use of a class starts. */
  void initialize(Class<?> type) {
    for (Class<?> each = type;
        each != null && classes.contains(each) && initialized.add(each);
        each = each.getSuperclass()) {
      MethodCode initializer = classes.declared(each, "<clinit>", "()V");
      if (initializer != null) {
        run(initializer, List.of(), Reach.POSSIBLE, false);
      }
    }
  }

  /** Returns a new object of the class with this internal name. */
  Value create(String name, Reach reach) {
    Class<?> type = classes.find(name);
    if (type != null) {
      unknownReceivers.addClass(type, reach);
    }
    return Value.ofClass(type);
  }

  /** Records that unknown code may do anything with a value. */
  void escape(Value value) {
    for (Source each : value.sources) {
      Variable variable = each.variable();
      if (each.role == Role.ELEMENT || each.role == Role.RESULT) {
        Value.of(each).markElementsEscaped();
      } else if (escaped.add(variable)) {
        variable.add(Use.ESCAPE);
        if (variable.kind == Kind.HOLDER) {
          followEscaped(variable);
        }
      }
    }
  }

  private void followEscaped(Variable holder) {
    Class<?> type = requireNonNull(holder.type);
    if (type.isHidden()) { // A function is passed on in order to be called.
      escape(invokeLambda(holder, List.of(), new Caller(new Site("", 0), Reach.CALLED, false)));
    } else if (classes.contains(type)) {
      unknownReceivers.addClass(type, Reach.CALLED);
    }
  }

  /** Follows a call, and returns its result. */
  Value invoke(Call call) {
    if (call.dispatch() != Dispatch.VIRTUAL) {
      MethodCode method = resolve(classes.find(call.owner()), call);
      return method == null ? libraries.invoke(call) : enter(method, call, false);
    }
    Value receiver = call.arguments().getFirst();
    Value result = Value.NONE;
    for (Source each : receiver.sources) {
      result = result.or(invokeOn(each, call.withReceiver(Value.of(each))));
    }
    if (receiver.sources.isEmpty()) {
      return invokeOnUnknown(call);
    }
    return receiver.unknown ? result.or(invokeOnUnknown(call.withReceiver(Value.UNKNOWN))) : result;
  }

  private @Nullable MethodCode resolve(@Nullable Class<?> type, Call call) {
    return type == null ? null : classes.resolve(type, call.name(), call.type().descriptorString());
  }

  private Value invokeOn(Source receiver, Call call) {
    Variable variable = receiver.variable();
    if (receiver.role == Role.SELF && variable.kind == Kind.HOLDER) {
      Object holder = fields.objectOf(variable);
      if (holder.getClass().isHidden()) {
        return LambdaForm.of(holder).interfaceMethod().equals(call.name())
            ? invokeLambda(variable, call.parameters(), call.caller())
            : libraries.invoke(call);
      }
      MethodCode method = resolve(holder.getClass(), call);
      boolean isFunction = Functions.isFunctionType(holder.getClass());
      return method == null ? libraries.invoke(call) : enter(method, call, isFunction);
    } else if (receiver.role == Role.SELF && variable.kind == Kind.GENERATOR) {
      return libraries.invokeOnGenerator(variable, call);
    }
    Class<?> owner = classes.find(call.owner());
    if (receiver.role == Role.ELEMENT && owner != null) {
      variable.add(Use.READ);
      variable.assumedClasses.add(owner);
      return invokeOnUnknown(call);
    }
    return receiver.role == Role.RESULT
        ? libraries.invoke(call)
        : containers.invoke(receiver, call);
  }

  private Value invokeOnUnknown(Call call) {
    Value receiver = call.arguments().getFirst();
    Class<?> type =
        receiver.constant instanceof Class<?> exact ? exact : classes.find(call.owner());
    MethodCode method = resolve(type, call);
    if (method != null
        && type != null
        && (type.equals(receiver.constant) || isFinal(type, method))) {
      return enter(method, call, false);
    }
    unknownReceivers.addCall(call);
    if (method == null) {
      return libraries.invoke(call);
    }
    // A subclass may use the arguments in another way, but would hardly seed a generator.
    var arguments = new ArrayList<>(List.of(receiver));
    for (Value each : call.parameters()) {
      escape(each.isGenerator() ? Value.NONE : each);
      arguments.add(each.isGenerator() ? each : Value.UNKNOWN);
    }
    return enter(method, call.withArguments(arguments), false).or(Value.UNKNOWN);
  }

  private static boolean isFinal(Class<?> type, MethodCode method) {
    return Modifier.isFinal(type.getModifiers())
        || (method.modifiers & (Modifier.FINAL | Modifier.PRIVATE)) != 0;
  }

  private Value invokeLambda(Variable lambda, List<Value> parameters, Caller caller) {
    LambdaForm form = LambdaForm.of(fields.objectOf(lambda));
    initialize(form.declaring());
    var arguments = new ArrayList<Value>();
    for (Field each : form.captured()) {
      arguments.add(fields.valueOf(lambda, each));
    }
    arguments.addAll(parameters);
    Site site = LambdaSites.find(classes, form).orElse(caller.site());
    Call call =
        callOf(form.body(), arguments, new Caller(site, caller.reach(), caller.returnsToEngine()));
    MethodCode body = resolve(classes.find(call.owner()), call);
    if (body == null || !body.name.contains("lambda")) {
      return invoke(call);
    }
    nameVariables(lambda, form, body);
    return enter(body, call, true);
  }

  private static void nameVariables(Variable lambda, LambdaForm form, MethodCode body) {
    int slot = 0;
    for (Field each : form.captured()) {
      Variable captured = lambda.children.get(each);
      if (captured != null) {
        captured.name = body.parameterName(slot);
      }
      slot += TypeKind.from(each.getType()).slotSize();
    }
  }

  private Call callOf(DirectMethodHandleDesc method, List<Value> given, Caller caller) {
    Call call = Call.of(method, given, caller);
    return method.kind() == DirectMethodHandleDesc.Kind.CONSTRUCTOR
        ? call.withReceiver(create(call.owner(), caller.reach()))
        : call;
  }

  /** A lambda is followed where it is created, as if it were called there. */
  Value invokeDynamic(InvokeDynamicInstruction site, List<Value> arguments, Caller caller) {
    String factory = site.bootstrapMethod().owner().displayName();
    if (factory.equals("StringConcatFactory")) {
      return libraries.compute(arguments);
    } else if (!factory.equals("LambdaMetafactory")) {
      escape(Value.anyOf(arguments));
      return Value.UNKNOWN;
    }
    var body = (DirectMethodHandleDesc) site.bootstrapArgs().get(1);
    Value result =
        invoke(callOf(body, arguments, new Caller(caller.site(), caller.reach(), false)));
    var implemented = (MethodTypeDesc) site.bootstrapArgs().getFirst();
    if (!implemented.returnType().equals(ConstantDescs.CD_void)) {
      escape(result);
    }
    return Value.UNKNOWN;
  }

  private Value enter(MethodCode method, Call call, boolean isFunction) {
    initialize(method.owner);
    if (Modifier.isSynchronized(method.modifiers) && call.dispatch() != Dispatch.STATIC) {
      for (Source each : call.arguments().getFirst().sources) {
        each.variable().add(Use.LOCK);
      }
    }
    Reach reach = call.caller().reach();
    if (reach == Reach.FUNCTION
        && !isFunction
        && method.owner != declaring
        && !onlyWrites(method)) {
      reach = Reach.CALLED;
    }
    return run(method, call.arguments(), reach, call.caller().returnsToEngine());
  }

  /** Tests for a method such as the {@code add} of a collector, which has no other effect. */
  private static boolean onlyWrites(MethodCode method) {
    for (Instruction each : method.instructions) {
      if (each instanceof InvokeInstruction call
          && !LibraryMethods.isPure(call.owner().asInternalName())
          && !ContainerMethods.isContainerClass(call.owner().asInternalName())) {
        return false;
      }
    }
    return method.type.returnType().equals(ConstantDescs.CD_void);
  }

  /** Interprets a method, unless that was done for the same arguments. */
  Value run(MethodCode method, List<Value> given, Reach reach, boolean isTask) {
    runs.putIfAbsent(method, new HashMap<>());
    Map<List<Object>, Run> known = requireNonNull(runs.get(method));
    var arguments = new ArrayList<Value>();
    for (Value each : given) {
      boolean general = each.constant != null && known.size() >= MAX_RUNS_WITH_CONSTANTS;
      arguments.add(general ? Value.UNKNOWN : each);
    }
    var run = new Run();
    Run earlier = known.putIfAbsent(List.of(arguments, reach, isTask), run);
    if (earlier != null) {
      Value result = earlier.result;
      earlier.recursive |= result == null;
      return result == null ? Value.UNKNOWN : result;
    }
    depth++;
    Value result = new MethodInterpreter(this, method, reach, isTask).run(arguments);
    depth--;
    run.result = result;
    if (run.recursive) { // The inner calls have taken the result for unknown.
      escape(result);
    }
    return result;
  }
}
