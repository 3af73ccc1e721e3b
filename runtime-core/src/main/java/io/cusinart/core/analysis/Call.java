package io.cusinart.core.analysis;

import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call of a method. Immutable.
 *
 * @param owner the internal name of the class that the call names
 * @param arguments begin with the receiver, unless the method is static
 */
record Call(
    Dispatch dispatch,
    String owner,
    String name,
    MethodTypeDesc type,
    List<Value> arguments,
    Caller caller) {

  /** The way in which the method is selected. */
  enum Dispatch {
    STATIC,
    SPECIAL,
    VIRTUAL
  }

  /**
   * The place of an instruction.
   *
   * @param returnsToEngine true if the instruction's value is the result of the task
   */
  record Caller(Site site, Reach reach, boolean returnsToEngine) {
    /** Returns the site; null if a task may never get there. */
    @Nullable Site evidence() {
      return reach == Reach.POSSIBLE ? null : site;
    }
  }

  /** Returns the call that a lambda makes. Arguments beyond the given ones are unknown. */
  static Call of(DirectMethodHandleDesc method, List<Value> given, Caller caller) {
    var type = MethodTypeDesc.ofDescriptor(method.lookupDescriptor());
    Dispatch dispatch =
        switch (method.kind()) {
          case STATIC, INTERFACE_STATIC -> Dispatch.STATIC;
          case VIRTUAL, INTERFACE_VIRTUAL -> Dispatch.VIRTUAL;
          default -> Dispatch.SPECIAL;
        };
    var arguments = new ArrayList<>(given);
    if (method.kind() == DirectMethodHandleDesc.Kind.CONSTRUCTOR) {
      arguments.addFirst(Value.UNKNOWN);
    }
    while (arguments.size() < type.parameterCount() + (dispatch == Dispatch.STATIC ? 0 : 1)) {
      arguments.add(Value.UNKNOWN);
    }
    return new Call(
        dispatch, internalNameOf(method.owner()), method.methodName(), type, arguments, caller);
  }

  private static String internalNameOf(ClassDesc type) {
    String descriptor = type.descriptorString();
    return type.isArray() ? descriptor : descriptor.substring(1, descriptor.length() - 1);
  }

  /** Returns the arguments without the receiver. */
  List<Value> parameters() {
    return dispatch == Dispatch.STATIC ? arguments : arguments.subList(1, arguments.size());
  }

  Call withArguments(List<Value> other) {
    return new Call(dispatch, owner, name, type, other, caller);
  }

  Call withReceiver(Value receiver) {
    var all = new ArrayList<>(arguments);
    all.set(0, receiver);
    return withArguments(all);
  }
}
