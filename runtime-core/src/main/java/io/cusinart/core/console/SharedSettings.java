package io.cusinart.core.console;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.facts.Fact.SharedSetting;
import io.cusinart.core.storage.datadir.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settings that were changed for all nodes. Applies the changes that other nodes made, and
 * publishes those that the cluster does not know yet. Thread-safe.
 *
 * <p>The latest change wins, by the clocks of the nodes that made the changes. The data directory
 * records which changes this node has applied, so that they are not applied again after a restart,
 * which would undo later changes made only on this node.
 *
 * <p>A reset is a change of the setting {@code CusinartReset::MODULE.KEY}, which supersedes earlier
 * values of {@code MODULE::KEY}. The superseded value stays recorded.
 */
public final class SharedSettings {

  static final String FILE = "settings.shared";

  private static final Logger LOG = LoggerFactory.getLogger(SharedSettings.class);
  private static final int FIELDS = 4;
  private static final String RESET = "CusinartReset::";

  private final Configurators modules;
  private final Optional<AtomicFile> storage;
  private final Clock clock;
  private final SettingSources sources;

  /** Changed under this object's lock, and also read under that of the modules. */
  private final SortedMap<String, SharedSetting> applied = new ConcurrentSkipListMap<>();

  /** Changes that this node has refused, by setting. A later change of another may allow them. */
  private final Map<String, SharedSetting> refused = new ConcurrentHashMap<>();

  private Collection<Fact> clusterFacts = List.of();
  private volatile Consumer<Fact> publisher = _ -> {};

  /**
   * Creates the shared settings of these modules.
   *
   * @param directory where the applied changes are recorded; if empty, they are forgotten when the
   *     process ends
   */
  public SharedSettings(Configurators modules, Optional<Path> directory) {
    this(modules, directory, ConfigFactory.empty());
  }

  /**
   * Creates the shared settings of modules that have not registered yet.
   *
   * @param config the node's configuration, for naming the sources of values
   */
  public SharedSettings(Configurators modules, Optional<Path> directory, Config config) {
    this(modules, directory, config, Clock.systemUTC());
  }

  SharedSettings(Configurators modules, Optional<Path> directory, Config config, Clock clock) {
    this.modules = modules;
    this.storage = directory.map(each -> new AtomicFile(each.resolve(FILE)));
    this.clock = clock;
    this.sources = new SettingSources(modules, config, this::findValue);
    storage.ifPresent(this::read);
    modules.onRegister(this::applyClusterFacts);
    modules.onOverride(sources::warnOfOverride);
    modules.onChange((_, name, _, _) -> refused.remove(name));
  }

  /** Gives up a refused change of a setting, because a later one was made on this node. */
  void stopRetrying(SettingName name) {
    refused.remove(name.toString());
  }

  SettingSources sources() {
    return sources;
  }

  /** Returns the value of a setting for all nodes; empty if it has none or was reset since. */
  Optional<SharedSetting> findValue(SettingName name) {
    return findLatest(name.toString()).filter(each -> !isReset(each));
  }

  private Optional<SharedSetting> findLatest(String name) {
    return Stream.of(resetOf(name), name)
        .flatMap(each -> Optional.ofNullable(applied.get(each)).stream())
        .reduce((reset, value) -> value.atMillis() > reset.atMillis() ? value : reset);
  }

  private static String resetOf(String name) {
    return RESET + name.replace("::", ".");
  }

  private static boolean isReset(SharedSetting change) {
    return change.name().startsWith(RESET);
  }

  /** Returns the name of the setting that a change sets or resets. */
  private static String targetOf(SharedSetting change) {
    return isReset(change)
        ? change.name().substring(RESET.length()).replaceFirst("\\.", "::")
        : change.name();
  }

  /** Publishes all known changes to this consumer, and from now on every new one. */
  public void publishTo(Consumer<Fact> cluster) {
    publisher = cluster;
    all().forEach(cluster);
  }

  /** Stops publishing, because the node is in no cluster. */
  public void stopPublishing() {
    publisher = _ -> {};
  }

  /** Leaves out values that this node has dropped, so that they end with the last node's copy. */
  private synchronized List<SharedSetting> all() {
    List<String> saved = modules.saved().keySet().stream().map(SettingName::toString).toList();
    return applied.values().stream()
        .filter(each -> isReset(each) || saved.contains(each.name()))
        .toList();
  }

  /**
   * Publishes a change that was made on this node for all nodes. Blocks until it is recorded on
   * disk.
   */
  void publish(SettingName name, String value, String by) {
    publisher.accept(recordChange(name, name.toString(), value, by));
  }

  /** Publishes a reset that was made on this node for all nodes. Blocks like {@link #publish}. */
  void publishReset(SettingName name, String by) {
    publisher.accept(recordChange(name, resetOf(name.toString()), "", by));
  }

  /**
   * Changes a setting here and publishes the change, without waiting for other nodes. Blocks until
   * it is on disk.
   *
   * @param name {@code MODULE::KEY}
   * @throws IllegalArgumentException if the value is not allowed
   * @throws UncheckedIOException if the change cannot be stored
   */
  public void setForAllNodes(String name, String value, String by) {
    SettingName parsed = SettingName.parse(name);
    SharedSetting changed;
    // The lock keeps an older change of another node from being applied between these steps.
    synchronized (this) {
      modules.adopt(parsed, value, by);
      changed = recordChange(parsed, name, value, by);
    }
    publisher.accept(changed);
  }

  private synchronized SharedSetting recordChange(
      SettingName target, String name, String value, String by) {
    long earliest = findLatest(target.toString()).map(each -> each.atMillis() + 1).orElse(0L);
    var setting = new SharedSetting(name, value, Math.max(clock.millis(), earliest), by);
    applied.put(setting.name(), setting);
    write();
    return setting;
  }

  /** Applies the changes among the facts that all nodes share. Blocks while files are written. */
  public synchronized void applyFacts(Collection<Fact> facts) {
    clusterFacts = facts;
    applyClusterFacts();
  }

  /**
   * Applies the facts received last. Also called when a module registers, because changes of its
   * settings could not be applied before.
   */
  private synchronized void applyClusterFacts() {
    List<SharedSetting> fresh =
        clusterFacts.stream()
            .filter(SharedSetting.class::isInstance)
            .map(SharedSetting.class::cast)
            .filter(each -> isNew(each) && canBeApplied(each))
            .toList();
    if (fresh.isEmpty()) {
      return;
    }
    fresh.forEach(each -> applied.put(each.name(), each));
    var open = new TreeMap<>(refused);
    for (SharedSetting each : fresh) {
      if (findLatest(targetOf(each)).equals(Optional.of(each))) {
        open.put(targetOf(each), each);
      }
    }
    var reasons = new HashMap<SharedSetting, RuntimeException>();
    Passes.untilNoneSucceeds(open.values(), each -> tryToApply(each, reasons));
    refused.clear();
    refused.putAll(open);
    reasons.keySet().retainAll(open.values());
    reasons.keySet().retainAll(fresh);
    reasons.forEach(SharedSettings::warn);
    write();
  }

  private boolean isNew(SharedSetting change) {
    SharedSetting own = applied.get(change.name());
    return own == null || (change.atMillis() >= own.atMillis() && !change.equals(own));
  }

  /** Returns false for a value whose module is not registered yet. */
  private boolean canBeApplied(SharedSetting change) {
    return isReset(change) || modules.modules().containsKey(change.name().split("::", 2)[0]);
  }

  private boolean tryToApply(SharedSetting change, Map<SharedSetting, RuntimeException> reasons) {
    String who = change.by() + " for all nodes";
    try {
      SettingName name = SettingName.parse(targetOf(change));
      if (isReset(change)) {
        modules.reset(name, who);
      } else {
        modules.adopt(name, change.value(), who);
      }
      return true;
    } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException refusal) {
      reasons.put(change, refusal);
      return false;
    }
  }

  private static void warn(SharedSetting change, RuntimeException refusal) {
    LOG.warn(
        "[{}] was {} for all nodes by [{}], but this node does not allow it: {}",
        targetOf(change),
        isReset(change) ? "reset" : "set to [" + change.value() + "]",
        change.by(),
        refusal.getMessage());
  }

  private void read(AtomicFile from) {
    try {
      from.read().stream().flatMap(String::lines).forEach(this::readLine);
    } catch (IOException | UncheckedIOException unreadable) {
      LOG.warn(
          "[{}] cannot be read; the settings shared by all nodes are applied again",
          FILE,
          unreadable);
    }
  }

  private void readLine(String line) {
    String[] fields = line.split("\t", FIELDS);
    if (fields.length == FIELDS && fields[1].matches("[0-9]{1,18}")) {
      var setting = new SharedSetting(fields[0], fields[3], Long.parseLong(fields[1]), fields[2]);
      applied.put(setting.name(), setting);
    }
  }

  /** Records the applied changes. If that fails, they are applied once more after a restart. */
  private void write() {
    var lines = new StringBuilder();
    for (SharedSetting each : applied.values()) {
      lines.append(
          String.join("\t", each.name(), Long.toString(each.atMillis()), each.by(), each.value())
              .replaceAll("[\\p{Cntrl}&&[^\t]]", "?"));
      lines.append('\n');
    }
    try {
      byte[] bytes = lines.toString().getBytes(StandardCharsets.UTF_8);
      storage.ifPresent(each -> each.replace(bytes));
    } catch (UncheckedIOException failed) {
      LOG.warn("[{}] cannot be written", FILE, failed);
    }
  }
}
