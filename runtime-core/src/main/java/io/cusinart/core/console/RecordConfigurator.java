package io.cusinart.core.console;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A module of live settings whose values are the components of an immutable record. Thread-safe.
 *
 * <p>If the record's constructor throws an {@code IllegalArgumentException}, the operator sees its
 * message.
 *
 * @param <S> the type of the record
 */
public final class RecordConfigurator<S> implements DynamicConfigurator {

  private static final int MAX_SHOWN = 80;

  private final String name;
  private final AtomicSettings<S> settings;
  private final SortedMap<String, LiveSetting<S>> keys = new TreeMap<>();

  /** Creates a module with these keys of the record. */
  public RecordConfigurator(String name, AtomicSettings<S> settings, List<LiveSetting<S>> keys) {
    this.name = name;
    this.settings = settings;
    keys.forEach(each -> this.keys.put(each.name(), each));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public SortedMap<String, String> keys() {
    var lines = new TreeMap<String, String>();
    keys.forEach((key, each) -> lines.put(key, each.help() + "; " + each.allowed()));
    return Collections.unmodifiableSortedMap(lines);
  }

  @Override
  public String get(String key) {
    return find(key).show().apply(settings.now());
  }

  @Override
  public Change change(String key, List<String> arguments) {
    LiveSetting<S> found = find(key);
    String text = String.join(" ", arguments);
    if (found.with() instanceof TypedWriter<S> typed && !typed.type().allows(text)) {
      throw new IllegalArgumentException(notAllowed(found, text));
    }
    return changeTo(found, text);
  }

  /** Also returns to a value outside the key's range, since a file may allow more. */
  @Override
  public Change reset(String key, String configured) {
    return changeTo(find(key), configured);
  }

  private String notAllowed(LiveSetting<S> key, String text) {
    return "%s::%s must be %s but is [%s]".formatted(name, key.name(), key.allowed(), clip(text));
  }

  private Change changeTo(LiveSetting<S> found, String text) {
    S next;
    try {
      next = found.withoutRange().apply(settings.now(), text);
    } catch (IllegalArgumentException refused) {
      String refusal =
          found.with() instanceof TypedWriter<S>
              ? "%s::%s cannot be [%s]".formatted(name, found.name(), clip(text))
              : notAllowed(found, text);
      String reason = refused.getMessage();
      throw new IllegalArgumentException(
          reason == null ? refusal : refusal + ": " + reason, refused);
    }
    Change change =
        Change.of(
            found.show().apply(next),
            () -> settings.change(record -> found.withoutRange().apply(record, text)));
    boolean unchanged = next.equals(settings.now());
    return unchanged ? change : found.restarts().map(change::restarting).orElse(change);
  }

  private LiveSetting<S> find(String key) {
    LiveSetting<S> found = keys.get(key);
    if (found == null) {
      throw unknownKey(name, key, keys.keySet());
    }
    return found;
  }

  /**
   * Returns the exception for an unknown key, with a message that lists the known ones. Also used
   * by other implementations of {@link DynamicConfigurator}.
   */
  public static IllegalArgumentException unknownKey(
      String module, String key, Iterable<String> known) {
    return new IllegalArgumentException(
        "%s has no [%s]; it has %s".formatted(module, clip(key), String.join(", ", known)));
  }

  static String clip(String text) {
    return text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "…";
  }
}
