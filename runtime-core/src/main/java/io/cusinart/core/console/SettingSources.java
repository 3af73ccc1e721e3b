package io.cusinart.core.console;

import com.typesafe.config.Config;
import io.cusinart.core.facts.Fact.SharedSetting;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.support.text.ShellWords;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells operators where the values of live settings come from. Thread-safe. */
final class SettingSources {

  private static final Logger LOG = LoggerFactory.getLogger(SettingSources.class);
  private static final String DEFAULT = "default";

  /** The source of a value that a module or a program has chosen in its own way. */
  private static final String CONFIGURED = "configured";

  /** The start of the user's name under which self-healing changes the size of the cluster. */
  private static final String RECONCILER = "the reconciler ";

  private final Configurators modules;
  private final Config config;
  private final Function<SettingName, Optional<SharedSetting>> shared;

  /**
   * Creates the sources of one node.
   *
   * @param shared returns the value of a setting for all nodes
   */
  SettingSources(
      Configurators modules, Config config, Function<SettingName, Optional<SharedSetting>> shared) {
    this.modules = modules;
    this.config = config;
    this.shared = shared;
  }

  /** Returns the line of {@code list}: the name, the current value and its source. */
  String describe(SettingName name) {
    String value = modules.get(name);
    String saved = modules.saved().get(name);
    Optional<String> replaced = modules.findConfigured(name);
    String source;
    if (saved == null) {
      source = originOf(name, value);
    } else if (replaced.isEmpty()) {
      source = "%s; the saved value %s is not allowed".formatted(originOf(name, value), saved);
    } else {
      source =
          findShared(name, saved)
                  .map(each -> "set for all nodes by " + each.by())
                  .orElse("set on this node")
              + findPath(name)
                  .map(_ -> "; %s: %s".formatted(originOf(name, replaced.get()), replaced.get()))
                  .orElse("");
    }
    return "%s = %s (%s)".formatted(name, value, source);
  }

  /**
   * Warns that a saved value overrides a configured one, unless that is only the default. The size
   * that a reconciler has set is left out too, because it must not be undone.
   */
  void warnOfOverride(SettingName name, String saved, String configured) {
    String origin = originOf(name, configured);
    Optional<String> by = findShared(name, saved).map(SharedSetting::by);
    if (!origin.equals(DEFAULT) && by.filter(user -> user.startsWith(RECONCILER)).isEmpty()) {
      LOG.warn(
          "The saved value [{}] of [{}] overrides [{}] ({}); to undo that, run `cusinart ctl reset {}{}'",
          saved,
          name,
          configured,
          origin,
          ShellWords.quote(name),
          by.isPresent() ? " --all-nodes" : "");
    }
  }

  private Optional<SharedSetting> findShared(SettingName name, String saved) {
    return shared.apply(name).filter(each -> each.value().equals(saved));
  }

  private Optional<String> findPath(SettingName name) {
    return FileKeys.findPath(name).filter(config::hasPath);
  }

  /** Returns the source of the value that a setting has while it is not changed. */
  private String originOf(SettingName name, String configured) {
    return findPath(name)
        .filter(path -> means(name, config.getString(path), configured))
        .map(path ->
            ReferenceConf.isDefault(config, path)
                ? DEFAULT
                : config.getValue(path).origin().description().replaceFirst(": ([0-9]+)$", ":$1"))
        .orElse(CONFIGURED);
  }

  /** Returns false if a program has replaced the value of the configuration in code. */
  private boolean means(SettingName name, String text, String value) {
    try {
      return modules.check(name, Configurators.wordsOf(text)).value().equals(value);
    } catch (IllegalArgumentException _) {
      return true; // a file allows more values than the console
    }
  }
}
