package io.cusinart.core.console;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry of a node's live settings, grouped into modules. Thread-safe: changes are applied
 * one at a time, so that of two concurrent writers each sees its own value applied, and the later
 * one remains.
 *
 * <p>With a data directory, changed values are stored there and applied again when their module
 * registers after a restart.
 *
 * <p>Values may depend on each other, such as a minimum and a maximum. After a restart and on a new
 * node, they are applied one at a time, in an order that the module accepts. If no such order
 * exists, the node logs the values that it refuses.
 */
public final class Configurators {

  private static final Logger LOG = LoggerFactory.getLogger(Configurators.class);

  private final SortedMap<String, DynamicConfigurator> modules = new ConcurrentSkipListMap<>();
  private final List<Runnable> onRegister = new CopyOnWriteArrayList<>();
  private final Optional<Storage> storage;
  private final Clock clock;

  /** The values that were set and not reset, also those that no module has accepted yet. */
  private final SortedMap<SettingName, String> saved = new ConcurrentSkipListMap<>();

  /** For each saved value that is in effect, the value that it has replaced. */
  private final Map<SettingName, String> configured = new ConcurrentHashMap<>();

  private volatile OverrideListener onOverride = (_, _, _) -> {};
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /** Listens to changes of settings. */
  @FunctionalInterface
  public interface Listener {

    /** Called after {@code who} has changed the setting {@code name}. Must not block. */
    void changed(String who, String name, String before, String after);
  }

  /** Listens to stored values that differ from the configured ones. */
  @FunctionalInterface
  interface OverrideListener {

    /** Called before the stored value is applied, with this registry's lock held. */
    void overrides(SettingName name, String stored, String configured);
  }

  /** The files in the data directory. Guarded by this registry's lock. */
  private record Storage(StoredSettings settings, ChangeHistory history) {}

  private Configurators(Optional<Storage> storage, Clock clock) {
    this.storage = storage;
    this.clock = clock;
    storage.ifPresent(each -> saved.putAll(each.settings().values()));
  }

  /** Creates an empty registry that stores nothing on disk. */
  public static Configurators inMemory() {
    return new Configurators(Optional.empty(), Clock.systemUTC());
  }

  /**
   * Creates an empty registry that stores changed values in this directory, and reads those already
   * there. Blocks.
   *
   * @throws io.cusinart.api.RuntimeFailure.Corrupt if the settings file is damaged
   * @throws UncheckedIOException if a file cannot be read
   */
  public static Configurators in(Path directory) {
    return in(directory, Clock.systemUTC());
  }

  static Configurators in(Path directory, Clock clock) {
    var storage = new Storage(StoredSettings.in(directory), ChangeHistory.in(directory));
    return new Configurators(Optional.of(storage), clock);
  }

  /**
   * Adds a module and applies its stored values. A stored value that the module no longer accepts
   * is logged and stays in the file.
   *
   * @throws IllegalArgumentException if the module's name is invalid or already registered
   */
  public void register(DynamicConfigurator module) {
    add(module);
    onRegister.forEach(Runnable::run);
  }

  /** Registers an action that is run after each later registration of a module. */
  void onRegister(Runnable listener) {
    onRegister.add(listener);
  }

  private synchronized void add(DynamicConfigurator module) {
    String name = module.name();
    if (!name.matches("[A-Za-z0-9]{1,64}")) {
      throw new IllegalArgumentException(
          "a module name must be 1 to 64 letters and digits but is [" + name + "]");
    }
    if (modules.putIfAbsent(name, module) != null) {
      throw new IllegalArgumentException(
          "the module [%s] is already registered; choose another name".formatted(name));
    }
    restore(module);
  }

  /** Applies the stored values of a module, in an order that it accepts. */
  private void restore(DynamicConfigurator module) {
    var open = new TreeMap<>(saved);
    open.keySet().removeIf(name -> !name.module().equals(module.name()));
    var refusals = new HashMap<SettingName, IllegalArgumentException>();
    open.forEach((name, value) -> {
      try {
        String before = get(name);
        configured.put(name, before);
        if (!before.equals(value)) {
          onOverride.overrides(name, value, before);
        }
      } catch (IllegalArgumentException unknown) {
        refusals.put(name, unknown);
      }
    });
    Passes.untilNoneSucceeds(
        open.entrySet(), each -> tryToRestore(each.getKey(), each.getValue(), refusals));
    refusals.forEach((name, refused) -> {
      configured.remove(name);
      LOG.warn(
          "The stored value [{}] of [{}] is no longer allowed: {}; set a new one, or reset it",
          open.get(name),
          name,
          refused.getMessage());
    });
  }

  /** Returns whether the value was applied by this call. */
  private boolean tryToRestore(
      SettingName name, String value, Map<SettingName, IllegalArgumentException> refusals) {
    refusals.remove(name);
    try {
      if (isInEffect(name, value)) {
        return false;
      }
      check(name, wordsOf(value)).apply();
      return true;
    } catch (IllegalArgumentException refused) {
      refusals.put(name, refused);
      return false;
    }
  }

  /**
   * Returns whether applying a value, which may restart a running part, is needless. A key that its
   * module does not list only inherits its value, as a package does its log level.
   */
  private boolean isInEffect(SettingName name, String value) {
    return get(name).equals(value) && find(name.module()).keys().containsKey(name.key());
  }

  /** Splits a value that a module shows into the arguments that it accepts. */
  static List<String> wordsOf(String value) {
    return List.of(value.split(" ", -1));
  }

  /** Sets the listener for the modules that register later. */
  void onOverride(OverrideListener listener) {
    onOverride = listener;
  }

  /** Registers a listener that is called after each later change. */
  public void onChange(Listener listener) {
    listeners.add(listener);
  }

  /**
   * Returns the value of a setting if it was set on the running node, even to its default, and has
   * not been reset since.
   */
  public Optional<String> findChanged(String module, String key) {
    return Optional.of(new SettingName(module, key))
        .filter(name -> saved.containsKey(name) && modules.containsKey(module))
        .map(this::get);
  }

  /** Returns the values that were set and not reset, whether or not they are in effect. */
  SortedMap<SettingName, String> saved() {
    return Collections.unmodifiableSortedMap(saved);
  }

  /** Returns the value that a reset restores; empty unless a saved value is in effect. */
  Optional<String> findConfigured(SettingName name) {
    return Optional.ofNullable(configured.get(name));
  }

  /** Returns the modules by name. */
  SortedMap<String, DynamicConfigurator> modules() {
    return modules;
  }

  /** Returns the current value of a setting. */
  String get(SettingName name) {
    return find(name.module()).get(name.key());
  }

  /** Validates a change without applying it. */
  Change check(SettingName name, List<String> arguments) {
    return find(name.module()).change(name.key(), arguments);
  }

  DynamicConfigurator find(String module) {
    DynamicConfigurator found = modules.get(module);
    if (found == null) {
      throw new IllegalArgumentException(
          "there is no module [%s]; there are %s; for a module that a program has registered, use `ctl --at' with the address of that program"
              .formatted(RecordConfigurator.clip(module), String.join(", ", modules.keySet())));
    }
    return found;
  }

  /**
   * Applies a change and stores it. Blocks until it is on disk. If it throws, nothing has changed.
   *
   * @param who the user named in the history
   * @throws IllegalArgumentException if the change is not allowed
   * @throws UncheckedIOException if the change cannot be stored
   * @throws IllegalStateException if the module fails to apply the change
   */
  synchronized Change set(SettingName name, List<String> arguments, String who) {
    String before = get(name);
    Change change = check(name, arguments);
    save(name, Optional.of(change.value()), change.action());
    configured.putIfAbsent(name, before);
    LOG.info("[{}] set [{}] from [{}] to [{}]", who, name, before, change.value());
    announce(name, before, change.value(), who);
    return change;
  }

  /**
   * Sets a value that was set for all nodes. One that is in effect already is only stored, so that
   * it stays when the configuration changes. Blocks and fails like {@link #set}.
   */
  synchronized void adopt(SettingName name, String value, String who) {
    if (!isInEffect(name, value)) {
      set(name, wordsOf(value), who);
      return;
    }
    if (!value.equals(saved.get(name))) {
      save(name, Optional.of(value), () -> {});
    }
    configured.putIfAbsent(name, value);
  }

  /** Validates a reset without applying it; empty if no saved value is in effect. */
  Optional<Change> checkReset(SettingName name) {
    return findConfigured(name).map(value -> find(name.module()).reset(name.key(), value));
  }

  /**
   * Removes the saved value of a setting, also one of a module that is not registered, and returns
   * to the configured value. Blocks and fails like {@link #set}.
   *
   * @return the change; empty if no saved value was in effect
   */
  synchronized Optional<Change> reset(SettingName name, String who) {
    Optional<Change> change = checkReset(name);
    if (change.isPresent()) {
      String before = get(name);
      save(name, Optional.empty(), change.get().action());
      configured.remove(name);
      LOG.info("[{}] reset [{}] from [{}] to [{}]", who, name, before, change.get().value());
      announce(name, before, change.get().value(), who + " (reset)");
    } else if (saved.containsKey(name)) {
      save(name, Optional.empty(), () -> {});
    }
    return change;
  }

  /**
   * Stores or removes a value and then runs the module's action. Restores the file if the action
   * throws, so that the file always agrees with the module.
   */
  private void save(SettingName name, Optional<String> value, Runnable action) {
    var next = new TreeMap<>(saved);
    value.ifPresentOrElse(each -> next.put(name, each), () -> next.remove(name));
    storage.ifPresent(each -> each.settings().write(next));
    try {
      action.run();
    } catch (RuntimeException failed) {
      storage.ifPresent(each -> each.settings().write(saved));
      throw new IllegalStateException(
          "%s could not be changed (%s); nothing was changed; see the node's log"
              .formatted(name, failed),
          failed);
    }
    saved.putAll(next);
    saved.keySet().retainAll(next.keySet());
  }

  /** Tells the listeners and the history of a change, which stays in effect if the latter fails. */
  private void announce(SettingName name, String before, String after, String who) {
    listeners.forEach(each -> each.changed(who, name.toString(), before, after));
    var entry =
        new ChangeHistory.Entry(
            clock.instant().truncatedTo(ChronoUnit.MILLIS), who, name, before, after);
    try {
      storage.ifPresent(each -> each.history().add(entry));
    } catch (UncheckedIOException failed) {
      LOG.warn("The change of [{}] by [{}] could not be added to the history", name, who, failed);
    }
  }

  /** Returns at most this many of the latest changes, oldest first. */
  synchronized List<ChangeHistory.Entry> history(int most) {
    return storage.map(each -> each.history().last(most)).orElse(List.of());
  }
}
