package io.cusinart.core.analysis;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.analysis.Variable.Role;
import io.cusinart.core.analysis.Variable.Source;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.reflect.Modifier;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows {@link Value}s through the instructions of one method until nothing changes (abstract
 * interpretation). It leaves calls and fields to the {@link CallGraph}. Not thread-safe.
 */
final class MethodInterpreter {
  private final CallGraph calls;
  private final MethodCode code;
  private final Reach reach;
  private final boolean isTask;

  /** The frames at the starts of blocks. */
  private final Map<Integer, Frame> frames = new HashMap<>();

  private final BitSet pending = new BitSet();
  private Value result = Value.NONE;

  /**
   * Creates an interpreter for one run.
   *
   * @param isTask true if the method's result is that of the task
   */
  MethodInterpreter(CallGraph calls, MethodCode code, Reach reach, boolean isTask) {
    this.calls = calls;
    this.code = code;
    this.reach = reach;
    this.isTask = isTask;
  }

  /** Returns the method's result for these arguments, of which the receiver is the first. */
  Value run(List<Value> arguments) {
    var entry = new Frame(code.maxLocals, code.maxStack);
    int next = 0;
    if (!Modifier.isStatic(code.modifiers)) {
      entry.setLocal(0, arguments.get(next++));
    }
    int slot = next;
    for (ClassDesc parameter : code.type.parameterList()) {
      entry.setLocal(slot, arguments.get(next++));
      slot += TypeKind.from(parameter).slotSize();
    }
    flowTo(0, entry);
    while (!pending.isEmpty()) {
      int start = pending.nextSetBit(0);
      pending.clear(start);
      runBlock(start, requireNonNull(frames.get(start)).copy());
    }
    return result;
  }

  private void flowTo(int index, Frame frame) {
    Frame known = frames.get(index);
    if (known == null) {
      frames.put(index, frame.copy());
    }
    if (known == null || known.merge(frame)) {
      pending.set(index);
    }
  }

  private void flowToHandlers(int index, Frame frame) {
    for (MethodCode.Handler each : code.handlers) {
      if (each.start() <= index && index < each.end()) {
        flowTo(each.target(), frame.forHandler());
      }
    }
  }

  private void runBlock(int start, Frame frame) {
    flowToHandlers(start, frame);
    for (int index = start; step(index, frame); index++) {
      if (code.startsBlock(index + 1)) {
        flowTo(index + 1, frame);
        return;
      }
    }
  }

  /** Returns false if the next instruction does not follow this one. */
  private boolean step(int index, Frame frame) {
    calls.countInstruction();
    Instruction instruction = code.instructions.get(index);
    switch (instruction.opcode().kind()) {
      case BRANCH, LOOKUP_SWITCH, TABLE_SWITCH -> {
        return jump(instruction, frame);
      }
      case RETURN -> {
        result = result.or(frame.pop(((ReturnInstruction) instruction).typeKind()));
        return false;
      }
      case THROW_EXCEPTION -> {
        calls.escape(frame.pop());
        return false;
      }
      case LOAD -> {
        var load = (LoadInstruction) instruction;
        frame.push(frame.local(load.slot()), load.typeKind());
      }
      case STORE -> {
        var store = (StoreInstruction) instruction;
        frame.setLocal(store.slot(), frame.pop(store.typeKind()));
        flowToHandlers(index, frame);
      }
      case FIELD_ACCESS -> accessField((FieldInstruction) instruction, callerAt(index), frame);
      case INVOKE -> invoke((InvokeInstruction) instruction, callerAt(index), frame);
      case INVOKE_DYNAMIC -> {
        var site = (InvokeDynamicInstruction) instruction;
        List<Value> arguments = frame.popArguments(site.typeSymbol(), false);
        Value value = calls.invokeDynamic(site, arguments, callerAt(index));
        frame.push(value, TypeKind.from(site.typeSymbol().returnType()));
      }
      case ARRAY_LOAD, ARRAY_STORE -> accessArray(instruction, callerAt(index), frame);
      case STACK -> rearrange(instruction.opcode(), frame);
      case OPERATOR -> operate((OperatorInstruction) instruction, frame);
      default -> evaluate(instruction, frame);
    }
    return true;
  }

  private Call.Caller callerAt(int index) {
    int next = index + 1;
    while (isTask && code.instructions.get(next).opcode() == Opcode.CHECKCAST) {
      next++;
    }
    boolean returned = isTask && (isReturn(next) || (isBoxing(next) && isReturn(next + 1)));
    return new Call.Caller(code.siteOf(index), reach, returned);
  }

  private boolean isReturn(int index) {
    return code.instructions.get(index) instanceof ReturnInstruction;
  }

  private boolean isBoxing(int index) {
    return code.instructions.get(index) instanceof InvokeInstruction call
        && call.name().equalsString("valueOf");
  }

  private boolean jump(Instruction instruction, Frame frame) {
    Opcode opcode = instruction.opcode();
    boolean unconditional = opcode == Opcode.GOTO || opcode == Opcode.GOTO_W;
    if (opcode == Opcode.IFNULL || opcode == Opcode.IFNONNULL) {
      for (Source each : frame.pop().sources) {
        if (each.role != Role.SELF) {
          each.variable().add(Use.NULL_TEST);
        }
      }
    } else if (!unconditional) {
      frame.pop().markRead();
      if (opcode.name().startsWith("IF_")) {
        frame.pop().markRead();
      }
    }
    for (int target : code.targetsOf(instruction)) {
      flowTo(target, frame);
    }
    return !unconditional && opcode.kind() == Opcode.Kind.BRANCH;
  }

  private void accessField(FieldInstruction access, Call.Caller caller, Frame frame) {
    TypeKind kind = TypeKind.from(access.typeSymbol());
    FieldAccesses fields = calls.fields;
    switch (access.opcode()) {
      case GETSTATIC -> frame.push(fields.getStatic(access, caller), kind);
      case PUTSTATIC -> fields.putStatic(access, frame.pop(kind), code);
      case GETFIELD -> frame.push(fields.get(access, frame.pop()), kind);
      default -> {
        Value value = frame.pop(kind);
        fields.put(access, frame.pop(), value, caller);
      }
    }
  }

  private void invoke(InvokeInstruction invoke, Call.Caller caller, Frame frame) {
    Call.Dispatch dispatch =
        switch (invoke.opcode()) {
          case INVOKESTATIC -> Call.Dispatch.STATIC;
          case INVOKESPECIAL -> Call.Dispatch.SPECIAL;
          default -> Call.Dispatch.VIRTUAL;
        };
    var call =
        new Call(
            dispatch,
            invoke.owner().asInternalName(),
            invoke.name().stringValue(),
            invoke.typeSymbol(),
            frame.popArguments(invoke.typeSymbol(), dispatch != Call.Dispatch.STATIC),
            caller);
    frame.push(calls.invoke(call), TypeKind.from(call.type().returnType()));
  }

  private void accessArray(Instruction instruction, Call.Caller caller, Frame frame) {
    if (instruction instanceof ArrayLoadInstruction load) {
      frame.pop().markRead();
      Role role = load.typeKind() == TypeKind.REFERENCE ? Role.ELEMENT : Role.RESULT;
      frame.push(frame.pop().as(role), load.typeKind());
    } else {
      Value value = frame.pop(((ArrayStoreInstruction) instruction).typeKind()).or(frame.pop());
      calls.containers.write(frame.pop(), value, caller);
    }
  }

  private static void rearrange(Opcode opcode, Frame frame) {
    switch (opcode) {
      case POP -> frame.pop();
      case POP2 -> frame.pop(TypeKind.LONG);
      case DUP -> frame.duplicate(1, 0);
      case DUP_X1 -> frame.duplicate(1, 1);
      case DUP_X2 -> frame.duplicate(1, 2);
      case DUP2 -> frame.duplicate(2, 0);
      case DUP2_X1 -> frame.duplicate(2, 1);
      case DUP2_X2 -> frame.duplicate(2, 2);
      default -> frame.swap();
    }
  }

  private static void operate(OperatorInstruction operator, Frame frame) {
    TypeKind kind = operator.typeKind();
    switch (operator.opcode()) {
      case ARRAYLENGTH -> { // No write changes the length, so it tells nothing about one.
        frame.pop();
        frame.push(Value.UNKNOWN, TypeKind.INT);
      }
      case INEG, LNEG, FNEG, DNEG -> {}
      case LSHL, LSHR, LUSHR -> frame.push(frame.pop().or(frame.pop(kind)), kind);
      case LCMP, FCMPL, FCMPG, DCMPL, DCMPG ->
          frame.push(frame.pop(kind).or(frame.pop(kind)), TypeKind.INT);
      default -> frame.push(frame.pop(kind).or(frame.pop(kind)), kind);
    }
  }

  private void evaluate(Instruction instruction, Frame frame) {
    switch (instruction.opcode().kind()) {
      case CONSTANT -> {
        var constant = (ConstantInstruction) instruction;
        Value other = constant.opcode() == Opcode.ACONST_NULL ? Value.NONE : Value.UNKNOWN;
        frame.push(
            constant.constantValue() instanceof String text ? Value.ofText(text) : other,
            constant.typeKind());
      }
      case CONVERT -> {
        var conversion = (ConvertInstruction) instruction;
        frame.push(frame.pop(conversion.fromType()), conversion.toType());
      }
      case TYPE_CHECK -> checkType((TypeCheckInstruction) instruction, frame);
      case NEW_OBJECT -> {
        String name = ((NewObjectInstruction) instruction).className().asInternalName();
        frame.push(calls.create(name, reach), TypeKind.REFERENCE);
      }
      case NEW_PRIMITIVE_ARRAY, NEW_REF_ARRAY -> createArray(1, frame);
      case NEW_MULTI_ARRAY ->
          createArray(((NewMultiArrayInstruction) instruction).dimensions(), frame);
      case MONITOR -> {
        for (Source each : frame.pop().sources) {
          each.variable().add(Use.LOCK);
        }
      }
      case INCREMENT, NOP -> {}
      default -> throw new UnsupportedOperationException(instruction.opcode().name());
    }
  }

  private static void checkType(TypeCheckInstruction check, Frame frame) {
    Value value = frame.pop();
    if (check.opcode() == Opcode.INSTANCEOF) {
      value.markRead();
      frame.push(Value.UNKNOWN, TypeKind.INT);
    } else {
      boolean constant = LibraryMethods.isConstantClass(check.type().asInternalName());
      frame.push(
          constant && !value.sources.isEmpty() ? value.as(Role.RESULT) : value, TypeKind.REFERENCE);
    }
  }

  private static void createArray(int dimensions, Frame frame) {
    for (int i = 0; i < dimensions; i++) {
      frame.pop().markRead();
    }
    frame.push(Value.UNKNOWN, TypeKind.REFERENCE);
  }
}
