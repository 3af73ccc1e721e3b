package io.cusinart.core.console;

import io.cusinart.core.datadir.AtomicFile;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.facts.Fact.SharedSetting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settings that were changed for all nodes. Applies the changes that other nodes made, and
 * publishes those that the cluster does not know yet. Thread-safe.
 *
 * <p>The latest change wins, by the clocks of the nodes that made the changes. The data directory
 * records which changes this node has applied, so that they are not applied again after a restart,
 * which would undo later changes made only on this node.
 */
public final class SharedSettings {

  static final String FILE = "settings.shared";

  private static final Logger LOG = LoggerFactory.getLogger(SharedSettings.class);
  private static final int FIELDS = 4;

  private final Configurators modules;
  private final Optional<AtomicFile> storage;
  private final Clock clock;
  private final SortedMap<String, SharedSetting> applied = new TreeMap<>();
  private Collection<Fact> clusterFacts = List.of();
  private volatile Consumer<Fact> publisher = _ -> {};

  /**
   * Creates the shared settings of these modules.
   *
   * @param directory where the applied changes are recorded; if empty, they are forgotten when the
   *     process ends
   */
  public SharedSettings(Configurators modules, Optional<Path> directory) {
    this(modules, directory, Clock.systemUTC());
  }

  SharedSettings(Configurators modules, Optional<Path> directory, Clock clock) {
    this.modules = modules;
    this.storage = directory.map(each -> new AtomicFile(each.resolve(FILE)));
    this.clock = clock;
    storage.ifPresent(this::read);
    modules.onRegister(this::applyClusterFacts);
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

  private synchronized List<SharedSetting> all() {
    return List.copyOf(applied.values());
  }

  /**
   * Publishes a change that was made on this node for all nodes. Blocks until it is recorded on
   * disk.
   */
  void publish(SettingName name, String value, String by) {
    publisher.accept(recordChange(name, value, by));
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
      if (!modules.get(parsed).equals(value)) {
        modules.set(parsed, List.of(value), by);
      }
      changed = recordChange(parsed, value, by);
    }
    publisher.accept(changed);
  }

  private synchronized SharedSetting recordChange(SettingName name, String value, String by) {
    SharedSetting before = applied.get(name.toString());
    long now = clock.millis();
    long atMillis = before == null ? now : Math.max(now, before.atMillis() + 1);
    var setting = new SharedSetting(name.toString(), value, atMillis, by);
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
    boolean changed = false;
    for (Fact fact : clusterFacts) {
      changed |= fact instanceof SharedSetting setting && applyIfNewer(setting);
    }
    if (changed) {
      write();
    }
  }

  private boolean applyIfNewer(SharedSetting setting) {
    SharedSetting own = applied.get(setting.name());
    boolean later = own == null || setting.atMillis() > own.atMillis();
    boolean conflicting =
        own != null && setting.atMillis() == own.atMillis() && !setting.equals(own);
    if ((later || conflicting) && apply(setting)) {
      applied.put(setting.name(), setting);
      return true;
    }
    return false;
  }

  /**
   * Applies a change. Returns false if its module is not registered yet; a change that is not
   * allowed here counts as applied.
   */
  private boolean apply(SharedSetting setting) {
    try {
      SettingName name = SettingName.parse(setting.name());
      if (!modules.modules().containsKey(name.module())) {
        return false;
      }
      modules.markChanged(name);
      if (!modules.get(name).equals(setting.value())) {
        modules.set(
            name, Arrays.asList(setting.value().split(" ", -1)), setting.by() + " for all nodes");
      }
    } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException refused) {
      LOG.warn(
          "[{}] was set to [{}] for all nodes by [{}], but this node does not allow it: {}",
          setting.name(),
          setting.value(),
          setting.by(),
          refused.getMessage());
    }
    return true;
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
    String[] fields = line.split("\t", -1);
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
