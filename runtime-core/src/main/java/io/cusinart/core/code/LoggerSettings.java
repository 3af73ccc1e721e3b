package io.cusinart.core.code;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The configuration of one logger of Logback, which is called by reflection because a node may have
 * another provider. Immutable.
 *
 * @param level null if it is inherited
 */
record LoggerSettings(@Nullable Object level, boolean additive, List<Object> appenders) {

  /** The settings of a logger that nobody has configured. */
  static final LoggerSettings NONE = new LoggerSettings(null, true, List.of());

  /** Reads the settings of a logger. */
  static LoggerSettings of(Logger logger) {
    var appenders = new ArrayList<Object>();
    ((Iterator<?>) requireNonNull(call(logger, "iteratorForAppenders")))
        .forEachRemaining(appenders::add);
    return new LoggerSettings(
        call(logger, "getLevel"),
        Boolean.TRUE.equals(call(logger, "isAdditive")),
        List.copyOf(appenders));
  }

  /** Returns these settings with the changes that lead from {@code before} to {@code after}. */
  LoggerSettings withChanges(LoggerSettings before, LoggerSettings after) {
    var changed = new LinkedHashSet<>(appenders);
    before.appendersNotIn(after).forEach(changed::remove);
    changed.addAll(after.appendersNotIn(before));
    return new LoggerSettings(
        Objects.equals(before.level, after.level) ? level : after.level,
        before.additive == after.additive ? additive : after.additive,
        List.copyOf(changed));
  }

  private List<Object> appendersNotIn(LoggerSettings other) {
    return appenders.stream().filter(each -> !other.appenders.contains(each)).toList();
  }

  /** Gives a logger these settings. Stops no appender. */
  void applyTo(Logger logger) {
    LoggerSettings present = of(logger);
    appendersNotIn(present).forEach(each -> call(logger, "addAppender", each));
    call(logger, "setLevel", level);
    call(logger, "setAdditive", additive);
    present.appendersNotIn(this).forEach(each -> call(logger, "detachAppender", each));
  }

  /**
   * Calls the public method of a logger or context that has this name and takes these arguments.
   */
  static @Nullable Object call(Object target, String name, @Nullable Object... arguments) {
    try {
      for (Method method : target.getClass().getMethods()) {
        if (method.getName().equals(name) && accepts(method.getParameterTypes(), arguments)) {
          return method.invoke(target, arguments);
        }
      }
      throw new NoSuchMethodException(name);
    } catch (ReflectiveOperationException failed) {
      throw new IllegalStateException(
          "a program that configures Logback needs Logback 1.5 on the worker", failed);
    }
  }

  private static boolean accepts(Class<?>[] types, @Nullable Object[] arguments) {
    return types.length == arguments.length
        && IntStream.range(0, types.length)
            .allMatch(i ->
                arguments[i] == null
                    || types[i].isPrimitive()
                    || types[i].isInstance(arguments[i]));
  }
}
