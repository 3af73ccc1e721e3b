package io.cusinart.core.analysis;

import io.cusinart.core.analysis.Call.Caller;
import io.cusinart.core.analysis.Variable.Role;
import io.cusinart.core.analysis.Variable.Source;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The effects of the methods of the JDK's collections, maps, text buffers and atomics, by name. Any
 * other method lets its receiver escape. Not thread-safe.
 */
final class ContainerMethods {

  /** These return an element. */
  private static final Set<String> LOOKUPS =
      names(
          """
          ceiling ceilingEntry ceilingKey element first firstEntry firstKey floor floorEntry floorKey
          get getFirst getKey getLast getOrDefault getProperty getValue higher higherEntry higherKey
          last lastEntry lastKey lower lowerEntry lowerKey next peek peekFirst peekLast previous\
          """);

  /** These return a number or a text. */
  private static final Set<String> QUERIES =
      names(
          """
          cardinality charAt contains containsAll containsKey containsValue doubleValue equals
          floatValue hasNext hasPrevious hashCode indexOf intValue isEmpty lastIndexOf length
          longValue nextClearBit nextSetBit size substring sum toString\
          """);

  private static final Set<String> VIEWS =
      names(
          """
          descendingIterator descendingKeySet descendingMap descendingSet entrySet headMap headSet
          iterator keySet listIterator navigableKeySet reversed subList subMap subSet tailMap
          tailSet values\
          """);

  /** These pass the elements to other code, and do not change the container. */
  private static final Set<String> TRAVERSALS =
      names("clone forEach parallelStream spliterator stream toArray");

  /** These add to the state, so that each copy counts for itself. */
  private static final Set<String> ADVANCES =
      names(
          """
          addAndGet decrement decrementAndGet getAndAdd getAndDecrement getAndIncrement increment
          incrementAndGet\
          """);

  private static final Set<String> RESETS = names("clear lazySet remove reset set setLength");

  private static final Set<String> OTHER_WRITES =
      names(
          """
          accumulate accumulateAndGet add addAll addFirst addLast append compareAndSet compute
          computeIfAbsent computeIfPresent flip getAndAccumulate getAndSet getAndUpdate insert merge
          offer offerFirst offerLast or poll pop push put putAll putIfAbsent removeAll removeFirst
          removeLast replace retainAll setProperty sort updateAndGet\
          """);

  /** The results of these are not what a task is run for, even if it returns them. */
  private static final Set<String> INCIDENTAL_RESULTS =
      names("add addAll merge offer put putIfAbsent");

  private final CallGraph calls;

  ContainerMethods(CallGraph calls) {
    this.calls = calls;
  }

  /** Returns the words of a text. */
  static Set<String> names(String text) {
    return Set.of(text.replace('\n', ' ').split(" ", -1));
  }

  /** Tests if an internal name is that of a container, of a view of one, or of an entry. */
  static boolean isContainerClass(String name) {
    if (!name.startsWith("java/")) {
      return name.startsWith("[");
    }
    try {
      Class<?> type = Class.forName(name.replace('/', '.'), false, null);
      return Variable.isContainer(type)
          || type == Iterable.class
          || type == Map.Entry.class
          || Iterator.class.isAssignableFrom(type);
    } catch (ClassNotFoundException _) {
      return false;
    }
  }

  /** Follows a call whose receiver is a container, or a view or an element of one. */
  Value invoke(Source source, Call call) {
    if (source.role == Role.ELEMENT && !isContainerClass(call.owner())) {
      return calls.libraries.invoke(call);
    }
    Variable variable = source.variable();
    Value receiver = call.arguments().getFirst();
    Value others = Value.anyOf(call.parameters());
    String name = call.name();
    if (QUERIES.contains(name)
        || (LOOKUPS.contains(name) && call.type().returnType().isPrimitive())) {
      calls.libraries.inspect(others);
      return variable.as(Role.RESULT);
    } else if (LOOKUPS.contains(name)) {
      calls.libraries.inspect(
          call.parameters().isEmpty() ? Value.NONE : call.parameters().getFirst());
      Value element = variable.as(Role.ELEMENT);
      return call.parameters().size() > 1 ? element.or(call.parameters().getLast()) : element;
    } else if (VIEWS.contains(name)) {
      calls.escape(others);
      return variable.as(source.role == Role.ELEMENT ? Role.ELEMENT : Role.VIEW);
    } else if (TRAVERSALS.contains(name)) {
      calls.escape(others);
      receiver.markElementsEscaped();
      return Value.UNKNOWN;
    } else if (ADVANCES.contains(name) || RESETS.contains(name) || OTHER_WRITES.contains(name)) {
      return change(source, call, others);
    }
    return calls.libraries.invoke(call);
  }

  private Value change(Source source, Call call, Value others) {
    Variable variable = source.variable();
    Value receiver = call.arguments().getFirst();
    String name = call.name();
    if (name.equals("computeIfAbsent")) { // Alone, it may serve to do something once.
      variable.add(Use.WRITE);
      calls.escape(others);
      return variable.as(Role.ELEMENT);
    } else if (name.endsWith("All")) {
      calls.libraries.copyFrom(others);
      write(receiver, Value.NONE, call.caller());
    } else {
      write(receiver, others, call.caller());
    }
    if (RESETS.contains(name)) {
      variable.add(Use.RESET);
    } else if (ADVANCES.contains(name) || (name.equals("add") && call.owner().endsWith("Adder"))) {
      variable.add(Use.ADVANCE, evidenceOf(variable, call.caller()));
    }
    if (name.equals("append") || name.equals("insert")) {
      return receiver;
    } else if (INCIDENTAL_RESULTS.contains(name) && call.caller().returnsToEngine()) {
      return Value.UNKNOWN;
    } else if (name.equals("add") && isList(source, call)) {
      return Value.UNKNOWN;
    }
    return variable.as(call.type().returnType().isPrimitive() ? Role.RESULT : Role.ELEMENT);
  }

  /** A list always adds its element, so the result tells nothing. */
  private static boolean isList(Source source, Call call) {
    Class<?> type = source.variable().type;
    return call.owner().endsWith("List")
        || (source.role == Role.SELF && type != null && List.class.isAssignableFrom(type));
  }

  /** Records that a value is stored in a container, or in a view or an element of one. */
  void write(Value target, Value value, Caller caller) {
    for (Source each : target.sources) {
      each.variable().add(Use.WRITE, evidenceOf(each.variable(), caller));
      if (each.role == Role.ELEMENT) {
        each.variable().add(Use.WRITE_BACK);
      }
    }
    for (Source each : value.sources) {
      if (each.role != Role.SELF && isOnlyOf(target, each.variable())) {
        each.variable().add(Use.WRITE_BACK);
      } else {
        calls.escape(Value.of(each));
      }
    }
  }

  private static boolean isOnlyOf(Value target, Variable variable) {
    for (Source each : target.sources) {
      if (!each.variable().equals(variable)) {
        return false;
      }
    }
    return !target.unknown && !target.sources.isEmpty();
  }

  private static @Nullable Site evidenceOf(Variable variable, Caller caller) {
    return variable.direct || caller.reach() == Reach.FUNCTION ? caller.evidence() : null;
  }
}
