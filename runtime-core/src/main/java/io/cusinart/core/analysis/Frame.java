package io.cusinart.core.analysis;

import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The local variables and the operand stack of a method, in slots. Not thread-safe. */
final class Frame {
  private final Value[] slots;
  private final int maxLocals;
  private int top;

  Frame(int maxLocals, int maxStack) {
    this(new Value[maxLocals + maxStack], maxLocals, maxLocals);
    Arrays.fill(slots, Value.NONE);
  }

  private Frame(Value[] slots, int maxLocals, int top) {
    this.slots = slots;
    this.maxLocals = maxLocals;
    this.top = top;
  }

  Frame copy() {
    return new Frame(slots.clone(), maxLocals, top);
  }

  /** Returns the frame with which a handler gets an exception that is thrown now. */
  Frame forHandler() {
    var frame = new Frame(slots.clone(), maxLocals, maxLocals);
    frame.push(Value.UNKNOWN, TypeKind.REFERENCE);
    return frame;
  }

  /** Adds the values of another frame at the same instruction. Returns true if any was new. */
  boolean merge(Frame other) {
    boolean changed = false;
    for (int i = 0; i < top; i++) {
      Value merged = slots[i].or(other.slots[i]);
      changed |= !merged.equals(slots[i]);
      slots[i] = merged;
    }
    return changed;
  }

  Value local(int slot) {
    return slots[slot];
  }

  void setLocal(int slot, Value value) {
    slots[slot] = value;
  }

  void push(Value value, TypeKind kind) {
    for (int i = 0; i < kind.slotSize(); i++) {
      slots[top++] = value;
    }
  }

  Value pop(TypeKind kind) {
    top -= kind.slotSize();
    return kind == TypeKind.VOID ? Value.NONE : slots[top];
  }

  /** Removes the value in the top slot. */
  Value pop() {
    return slots[--top];
  }

  /** Removes the arguments of a call, and returns them with the receiver first. */
  List<Value> popArguments(MethodTypeDesc type, boolean hasReceiver) {
    var arguments = new ArrayList<Value>();
    for (ClassDesc parameter : type.parameterList().reversed()) {
      arguments.addFirst(pop(TypeKind.from(parameter)));
    }
    if (hasReceiver) {
      arguments.addFirst(pop());
    }
    return arguments;
  }

  /** Inserts a copy of the top slots below them and {@code skipped} further ones. */
  void duplicate(int count, int skipped) {
    int start = top - count - skipped;
    System.arraycopy(slots, start, slots, start + count, count + skipped);
    System.arraycopy(slots, top, slots, start, count);
    top += count;
  }

  void swap() {
    Value upper = slots[top - 1];
    slots[top - 1] = slots[top - 2];
    slots[top - 2] = upper;
  }
}
