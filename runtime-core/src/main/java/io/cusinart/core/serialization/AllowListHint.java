package io.cusinart.core.serialization;

import io.cusinart.core.analysis.CopyMistake;
import java.io.Serializable;
import java.text.Format;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;

/** Advice for a class that must not be sent, to be appended to an error message. */
final class AllowListHint {

  private AllowListHint() {}

  /** Returns the remedy for a class of the platform. */
  static String ofPlatform(Class<?> type) {
    if (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) {
      return "send a copy, made by new ArrayList<>(it), Set.copyOf or Map.copyOf";
    }
    if (Comparator.class.isAssignableFrom(type)) {
      return "make it a record or an enum of the application that implements Comparator, or build it with Dataset.Ordering.by";
    }
    if (Throwable.class.isAssignableFrom(type)) {
      return ofException();
    }
    if (BaseStream.class.isAssignableFrom(type)) {
      return "send a list, made by its toList()";
    }
    if (Future.class.isAssignableFrom(type)) {
      return "send its result, returned by join() or get()";
    }
    if (CharSequence.class.isAssignableFrom(type)) {
      return "send its toString()";
    }
    if (type == DateTimeFormatter.class) {
      return "send a value it can be made from, or keep it in a static final field, which is not sent";
    }
    if (Format.class.isAssignableFrom(type)) {
      return "send a value it can be made from, or create it inside the function, because it is not thread-safe";
    }
    return CopyMistake.adviceFor(type)
        .orElse(type == Class.class ? "send its name" : "send a value it can be made from");
  }

  /** Returns the reason and the remedy for an ordinary class that no setting lists. */
  static String ofUnlisted(Class<?> type, boolean hasApplicationClasses) {
    if (FrameworkClasses.isBean(type)) {
      return "it is a Spring bean; get it on the worker with task.service(Type.class)";
    }
    if (hasApplicationClasses && !BuildClasses.isRuntime(type)) {
      return "it is not a class of the application; send its data in a record, or if it holds only data, add it to "
          + ClassPolicy.APPLICATION_CLASSES;
    }
    return "%s; make it a record, or give it a no-argument constructor and add \"%s\" to cusinart.serialization.allow"
        .formatted(
            Serializable.class.isAssignableFrom(type)
                ? "it implements Serializable but is not on the allow-list"
                : "it is not serializable",
            type.getName());
  }

  /** Returns the reason and the remedy for a dynamic proxy, whose own name is generated. */
  static String ofProxy(Class<?> type) {
    Class<?> declared = type.getInterfaces().length == 0 ? Object.class : type.getInterfaces()[0];
    return "a proxy of %s is not serializable; get a bean on the worker with task.service(%s.class), and send data in a record"
        .formatted(declared.getName(), declared.getSimpleName());
  }

  /** Returns the remedy for an exception that is used as a value. */
  static String ofException() {
    return "throw it, or send its message";
  }
}
