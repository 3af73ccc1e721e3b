package io.cusinart.core.serialization;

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
    return type == Class.class ? "send its name" : "send a value it can be made from";
  }

  /** Returns the remedy for an exception that is used as a value. */
  static String ofException() {
    return "throw it, or send its message";
  }
}
