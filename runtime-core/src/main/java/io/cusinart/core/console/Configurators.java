package io.cusinart.core.console;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
 */
public final class Configurators {

  private static final Logger LOG = LoggerFactory.getLogger(Configurators.class);

  private final SortedMap<String, DynamicConfigurator> modules = new ConcurrentSkipListMap<>();
  private final List<Runnable> onRegister = new CopyOnWriteArrayList<>();
  private final Optional<Storage> storage;
  private final Clock clock;
  private final Set<SettingName> changed = ConcurrentHashMap.newKeySet();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /** Listens to changes of settings. */
  @FunctionalInterface
  public interface Listener {

    /** Called after {@code who} has changed the setting {@code name}. Must not block. */
    void changed(String who, String name, String before, String after);
  }

  /** The files in the data directory. Guarded by this registry's lock. */
  private record Storage(StoredSettings settings, ChangeHistory history) {}

  private Configurators(Optional<Storage> storage, Clock clock) {
    this.storage = storage;
    this.clock = clock;
    storage.ifPresent(each -> changed.addAll(each.settings().values().keySet()));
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
    storage.ifPresent(
        each -> each.settings().values().forEach((key, value) -> restore(module, key, value)));
  }

  private static void restore(DynamicConfigurator module, SettingName name, String value) {
    if (!name.module().equals(module.name())) {
      return;
    }
    try {
      // Skips values already in effect, since a change may restart a running part.
      if (!module.get(name.key()).equals(value)) {
        module.change(name.key(), Arrays.asList(value.split(" ", -1))).apply();
      }
    } catch (IllegalArgumentException refused) {
      LOG.warn(
          "The stored value [{}] of [{}] is no longer allowed: {}; set a new one",
          value,
          name,
          refused.getMessage());
    }
  }

  /** Registers a listener that is called after each later change. */
  public void onChange(Listener listener) {
    listeners.add(listener);
  }

  /** Returns the value of a setting if it was set on the running node, even to its default. */
  public Optional<String> findChanged(String module, String key) {
    return Optional.of(new SettingName(module, key))
        .filter(name -> changed.contains(name) && modules.containsKey(module))
        .map(this::get);
  }

  void markChanged(SettingName name) {
    changed.add(name);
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
          "there is no module [%s]; there are %s"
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
    if (storage.isPresent()) {
      StoredSettings settings = storage.get().settings();
      var old = new TreeMap<>(settings.values());
      settings.put(name, change.value());
      apply(name, change, () -> settings.write(old));
    } else {
      apply(name, change, () -> {});
    }
    markChanged(name);
    LOG.info("[{}] set [{}] from [{}] to [{}]", who, name, before, change.value());
    listeners.forEach(each -> each.changed(who, name.toString(), before, change.value()));
    storage.ifPresent(each -> addToHistory(each.history(), name, before, change, who));
    return change;
  }

  /**
   * Applies a change, and restores the stored value if the module throws, so that the file always
   * agrees with the module.
   */
  private static void apply(SettingName name, Change change, Runnable restoreFile) {
    try {
      change.apply();
    } catch (RuntimeException failed) {
      restoreFile.run();
      throw new IllegalStateException(
          "%s could not be changed (%s); nothing was changed; see the node's log"
              .formatted(name, failed),
          failed);
    }
  }

  /** Records a change in the history. If that fails, the change itself remains in effect. */
  private void addToHistory(
      ChangeHistory history, SettingName name, String before, Change change, String who) {
    try {
      history.add(
          new ChangeHistory.Entry(
              clock.instant().truncatedTo(ChronoUnit.MILLIS), who, name, before, change.value()));
    } catch (UncheckedIOException failed) {
      LOG.warn("The change of [{}] by [{}] could not be added to the history", name, who, failed);
    }
  }

  /** Returns at most this many of the latest changes, oldest first. */
  synchronized List<ChangeHistory.Entry> history(int most) {
    return storage.map(each -> each.history().last(most)).orElse(List.of());
  }
}
