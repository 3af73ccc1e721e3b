package io.cusinart.core.console;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A typed key of a {@link RecordConfigurator}: reads its value from the record and returns a record
 * with another value. Immutable.
 *
 * @param <S> the type of the record
 * @param name the part after {@code ::}
 * @param help a description of a few words
 * @param allowed the allowed values, as a phrase that completes "must be …"
 * @param show formats the current value
 * @param with parses a value and returns the record with that value; throws
 *     IllegalArgumentException if that value is not allowed
 * @param restarts the part of the node that a change restarts, if any
 */
public record LiveSetting<S>(
    String name,
    String help,
    String allowed,
    Function<S, String> show,
    BiFunction<S, String, S> with,
    Optional<String> restarts) {

  private static <S, V> LiveSetting<S> make(
      String name, String help, SettingType<V> type, Function<S, V> get, BiFunction<S, V, S> with) {
    return new LiveSetting<>(
        name,
        help,
        type.allowed(),
        settings -> type.show().apply(get.apply(settings)),
        new TypedWriter<>(type, (settings, text) -> with.apply(settings, type.read().apply(text))),
        Optional.empty());
  }

  /** Starts a key whose value is an integer. */
  public static <S> Unfinished<S, Integer> whole(String name, String help, int least, int most) {
    return unfinished(name, help, SettingType.whole(least, most));
  }

  /** Starts a key whose value is a decimal number; NaN is not allowed. */
  public static <S> Unfinished<S, Double> number(
      String name, String help, double least, double most) {
    return unfinished(name, help, SettingType.number(least, most));
  }

  /** Starts a key whose value is a duration, such as {@code 500ms} or {@code 2 m}. */
  public static <S> Unfinished<S, Duration> time(
      String name, String help, Duration least, Duration most) {
    return unfinished(name, help, SettingType.time(least, most));
  }

  /** Starts a key whose value is a number of bytes, such as {@code 100MB} or {@code 16 MiB}. */
  public static <S> Unfinished<S, Long> bytes(String name, String help, long least, long most) {
    return unfinished(name, help, SettingType.bytes(least, most));
  }

  /** Starts a key whose value is one of these words. */
  public static <S> Unfinished<S, String> word(String name, String help, List<String> words) {
    return unfinished(name, help, SettingType.word(words));
  }

  private static <S, V> Unfinished<S, V> unfinished(String name, String help, SettingType<V> type) {
    return (get, with) -> make(name, help, type, get, with);
  }

  /** A key that is not yet bound to a component of the record. */
  @FunctionalInterface
  public interface Unfinished<S, V> {

    /** Returns the key, bound to the component that {@code get} reads and {@code with} replaces. */
    LiveSetting<S> in(Function<S, V> get, BiFunction<S, V, S> with);
  }

  /** Returns this key with the part of the node that a change restarts. */
  public LiveSetting<S> restarting(String part) {
    return new LiveSetting<>(name, help, allowed, show, with, Optional.of(part));
  }

  /** Returns this key for an enclosing record that has the present record as a component. */
  public <T> LiveSetting<T> of(Function<T, S> part, BiFunction<T, S, T> withPart) {
    BiFunction<S, String, S> inner = withoutRange();
    BiFunction<T, String, T> outer =
        (whole, text) -> withPart.apply(whole, inner.apply(part.apply(whole), text));
    return new LiveSetting<>(
        name,
        help,
        allowed,
        whole -> show.apply(part.apply(whole)),
        with instanceof TypedWriter<S> typed ? new TypedWriter<>(typed.type(), outer) : outer,
        restarts);
  }

  /** Returns {@link #with} without the check of the type's range. */
  BiFunction<S, String, S> withoutRange() {
    return with instanceof TypedWriter<S> typed ? typed.unchecked() : with;
  }
}
