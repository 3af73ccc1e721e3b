package io.cusinart.cli;

import ch.qos.logback.classic.LoggerContext;
import io.cusinart.chat.ChatSettings;
import io.cusinart.core.configuration.SettingsFile;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.kvs.KvsSettings;
import io.cusinart.state.replica.StateSettings;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * The option {@code --config cluster.toml}: a settings file that all nodes of a cluster may share.
 */
final class ConfigOption {

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "A TOML file with settings, such as cluster.toml; other options take precedence.")
  private @Nullable Path file;

  /** Returns the settings of a node in this process, and applies those of its log. */
  NodeSettings settings() {
    NodeSettings settings =
        file == null ? NodeSettings.defaults() : SettingsFile.read(file).settings();
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
      StandardLogging.apply(log(), logback);
    }
    return settings;
  }

  private LogSettings log() {
    return file == null
        ? LogSettings.from(ReferenceConf.load("cusinart"))
        : SettingsFile.read(file).of(LogSettings::from);
  }

  /** Returns the settings of that node's replicated state. */
  StateSettings state() {
    return file == null
        ? StateSettings.defaults()
        : SettingsFile.read(file).of(StateSettings::from);
  }

  /** Returns the settings of that node's self-healing. */
  HealingConfig healing() {
    return file == null
        ? HealingConfig.from(ReferenceConf.load("cusinart"))
        : SettingsFile.read(file).of(HealingConfig::from);
  }

  /** Returns the settings of nodes in other processes, which lack this JVM's system properties. */
  NodeSettings settingsOfChildren() {
    return (file == null ? ClusterToml.parse("defaults", "") : SettingsFile.read(file)).alone();
  }

  /** Returns the settings of a chat server on that node. */
  ChatSettings chat() {
    return file == null ? ChatSettings.defaults() : SettingsFile.read(file).of(ChatSettings::from);
  }

  /** Returns the settings of a key-value store on that node. */
  KvsSettings kvs() {
    return file == null ? KvsSettings.defaults() : SettingsFile.read(file).of(KvsSettings::from);
  }

  /** Returns the settings to start nodes in other processes with; empty without a file. */
  Optional<SharedConfig> shared() {
    if (file == null) {
      return Optional.empty();
    }
    ClusterToml toml = SettingsFile.read(file);
    Optional<SharedConfig> shared = Optional.of(SharedConfig.of(file, toml));
    StateSettings _ = toml.of(StateSettings::from);
    LogSettings _ = toml.of(LogSettings::from);
    return shared;
  }
}
