package io.cusinart.cli.options;

import ch.qos.logback.classic.LoggerContext;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.chat.ChatSettings;
import io.cusinart.cli.logging.LogSettings;
import io.cusinart.cli.logging.StandardLogging;
import io.cusinart.core.configuration.SettingsFile;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.kvs.KvsSettings;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * The option {@code --config cluster.toml}: a settings file that all nodes of a cluster may share.
 */
public final class ConfigOption {

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "A TOML file with settings, such as cluster.toml; other options take precedence.")
  private @Nullable Path file;

  private @Nullable ClusterToml parsed;
  private @Nullable Config values;

  /** Sets the file that is read without {@code --config}. Must be called before it is read. */
  public void setDefaultFile(Path path) {
    if (file == null) {
      file = path;
    }
  }

  /** Reads the file only once, because it may be a pipe or change meanwhile. */
  private ClusterToml read(Path path) {
    if (parsed == null) {
      parsed = SettingsFile.read(path);
    }
    return parsed;
  }

  /** Returns the settings of a node in this process, and applies those of its log. */
  public NodeSettings settings() {
    NodeSettings settings = file == null ? NodeSettings.defaults() : read(file).settings();
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
      StandardLogging.apply(log(), logback);
    }
    return settings;
  }

  private LogSettings log() {
    return file == null
        ? LogSettings.from(ReferenceConf.load("cusinart"))
        : read(file).of(LogSettings::from);
  }

  /** Returns all settings of that node, for its plugins. */
  public Config values() {
    if (values == null) {
      values = file == null ? ReferenceConf.load("cusinart") : read(file).of(all -> all);
    }
    return values;
  }

  /** Replaces one of the {@link #values} by that of a command's option. */
  public void override(String key, Object value) {
    values = values().withValue(key, ConfigValueFactory.fromAnyRef(value));
  }

  /** Validates the settings of a plugin, and reports an error with its line in the file. */
  public void check(NodePlugin plugin) {
    boolean _ =
        readWith(all -> {
          plugin.checkSettings(all);
          return true;
        });
  }

  /**
   * Returns what a reader makes of the settings, and reports an error with its line in the file.
   */
  public <T> T readWith(Function<Config, T> reader) {
    return file == null ? reader.apply(values()) : read(file).of(reader);
  }

  /** Returns the settings of that node's self-healing. */
  public HealingConfig healing() {
    return file == null
        ? HealingConfig.from(ReferenceConf.load("cusinart"))
        : read(file).of(HealingConfig::from);
  }

  /** Returns the settings of nodes in other processes, which lack this JVM's system properties. */
  public NodeSettings settingsOfChildren() {
    return (file == null ? ClusterToml.parse("defaults", "") : read(file)).alone();
  }

  /** Returns the settings of a chat server on that node. */
  public ChatSettings chat() {
    return file == null ? ChatSettings.defaults() : read(file).of(ChatSettings::from);
  }

  /** Returns the settings of a key-value store on that node. */
  public KvsSettings kvs() {
    return file == null ? KvsSettings.defaults() : read(file).of(KvsSettings::from);
  }

  /** Returns the settings to start nodes in other processes with; empty without a file. */
  public Optional<SharedConfig> shared() {
    if (file == null) {
      return Optional.empty();
    }
    ClusterToml toml = read(file);
    Optional<SharedConfig> shared = Optional.of(SharedConfig.of(file, toml));
    LogSettings _ = toml.of(LogSettings::from);
    return shared;
  }
}
