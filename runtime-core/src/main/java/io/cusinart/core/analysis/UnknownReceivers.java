package io.cusinart.core.analysis;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Follows the virtual calls whose receiver is unknown, and those that libraries may make, into the
 * classes that have objects in the task (rapid type analysis). Not thread-safe.
 */
final class UnknownReceivers {

  private record Receiver(Class<?> type, Reach reach) {}

  /** A call that names a type of the program. */
  private record VirtualCall(Class<?> owner, Call call) {}

  private final CallGraph calls;
  private final ProgramClasses classes;
  private final List<Receiver> receivers = new ArrayList<>();
  private final List<VirtualCall> virtualCalls = new ArrayList<>();
  private final Set<List<Object>> known = new HashSet<>();

  UnknownReceivers(CallGraph calls, ProgramClasses classes) {
    this.calls = calls;
    this.classes = classes;
  }

  void addClass(Class<?> type, Reach reach) {
    Reach weaker = reach == Reach.POSSIBLE ? reach : Reach.CALLED;
    if (classes.contains(type) && known.add(List.of(type, weaker))) {
      receivers.add(new Receiver(type, weaker));
    }
  }

  void addCall(Call call) {
    Class<?> owner = classes.find(call.owner());
    if (owner == null
        || !known.add(List.of(owner, call.name(), call.type(), call.caller().reach()))) {
      return;
    }
    virtualCalls.add(new VirtualCall(owner, call));
    // The receiver may be an input, whose class the task does not create.
    if (owner.isSealed()) {
      for (Class<?> each : owner.getPermittedSubclasses()) {
        addClass(each, Reach.CALLED);
      }
    }
    for (Class<?> each : owner.getNestMembers()) {
      if (each != owner && owner.isAssignableFrom(each)) {
        addClass(each, Reach.POSSIBLE);
      }
    }
  }

  /** Follows each call into each class, including those that this adds. */
  void followAll() {
    int nextReceiver = 0;
    int nextCall = 0;
    while (nextReceiver < receivers.size() || nextCall < virtualCalls.size()) {
      if (nextReceiver < receivers.size()) {
        Receiver receiver = receivers.get(nextReceiver++);
        followCallbacks(receiver.type(), receiver.type());
        for (int i = 0; i < nextCall; i++) {
          follow(virtualCalls.get(i), receiver);
        }
      } else {
        VirtualCall call = virtualCalls.get(nextCall++);
        for (int i = 0; i < nextReceiver; i++) {
          follow(call, receivers.get(i));
        }
      }
    }
  }

  private void follow(VirtualCall virtual, Receiver receiver) {
    Call call = virtual.call();
    if (virtual.owner().isAssignableFrom(receiver.type())) {
      Reach reach = call.caller().reach() == Reach.POSSIBLE ? Reach.POSSIBLE : receiver.reach();
      run(receiver.type(), call.name(), call.type().descriptorString(), reach);
    }
  }

  /** Follows the methods with which a class overrides those of a supertype that is not its own. */
  private void followCallbacks(Class<?> type, Class<?> supertype) {
    if (!classes.contains(supertype)) {
      for (Method each : supertype.getDeclaredMethods()) {
        if ((each.getModifiers() & (Modifier.STATIC | Modifier.FINAL | Modifier.PRIVATE)) == 0) {
          run(type, each.getName(), CallGraph.typeOf(each).descriptorString(), Reach.POSSIBLE);
        }
      }
    }
    if (supertype.getSuperclass() != null) {
      followCallbacks(type, supertype.getSuperclass());
    }
    for (Class<?> each : supertype.getInterfaces()) {
      followCallbacks(type, each);
    }
  }

  private void run(Class<?> type, String name, String descriptor, Reach reach) {
    MethodCode method = classes.resolve(type, name, descriptor);
    if (method != null && !Modifier.isStatic(method.modifiers)) {
      calls.initialize(type);
      List<Value> arguments = Collections.nCopies(method.type.parameterCount() + 1, Value.UNKNOWN);
      calls.escape(calls.run(method, arguments, reach, false));
    }
  }
}
