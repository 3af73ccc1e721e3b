package io.cusinart.core.console;

import java.util.List;
import java.util.SortedMap;

/**
 * A module of live settings: settings that a part of the node offers to the console and that change
 * while the node runs. Thread-safe. {@link RecordConfigurator} implements it for the components of
 * a record.
 *
 * <p>After {@code node.configurators().register(…)}, the console knows its settings as {@code
 * NAME::KEY}.
 */
public interface DynamicConfigurator {

  /**
   * Returns the module's name, the part before {@code ::}: 1 to 64 letters and digits, unique in
   * the node.
   */
  String name();

  /**
   * Returns the keys, each with one line for help and completion that describes the setting and its
   * allowed values.
   */
  SortedMap<String, String> keys();

  /**
   * Returns the current value in the form that {@link #change} accepts: its words, separated by one
   * space.
   *
   * @throws IllegalArgumentException if there is no such key; the message is one line that lists
   *     the keys
   */
  String get(String key);

  /**
   * Validates a new value and returns the change. The value does not change until {@link
   * Change#apply} is called; other changes may be applied in between.
   *
   * @param arguments the words of the value, at least one
   * @throws IllegalArgumentException if there is no such key or the value is not allowed; the
   *     message is one line with the allowed keys or values
   */
  Change change(String key, List<String> arguments);

  /**
   * Returns the change that undoes all changes of a key. By default, it sets the configured value.
   * A module overrides this if a key that is not set inherits its value.
   *
   * @param configured the value that {@link #get} returned before the first change
   * @throws IllegalArgumentException if the values of other keys do not allow that now
   */
  default Change reset(String key, String configured) {
    return change(key, List.of(configured.split(" ", -1)));
  }
}
