package io.cusinart.core.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.util.List;
import java.util.function.Function;

/**
 * The contents of a {@code cluster.toml}: settings with the keys of {@code reference.conf}, without
 * the leading {@code cusinart.}. Immutable.
 */
public final class ClusterToml {

  private final String file;
  private final Config values;

  private ClusterToml(String file, Config values) {
    this.file = file;
    this.values = values;
  }

  /**
   * Parses the text of a file. Keys and values are validated by {@link #settings} and {@link
   * #alone}.
   *
   * @param file the name of the file, for messages
   * @throws WrongSettingsException if the text is not valid TOML
   */
  public static ClusterToml parse(String file, String text) {
    return new ClusterToml(file, TomlParser.read(file, text).atPath(NodeSettings.ROOT));
  }

  /**
   * Returns the settings of a node in this JVM. The order of precedence is: system properties, this
   * file, the application's configuration, {@code reference.conf}.
   *
   * @throws WrongSettingsException with all errors in any of them
   */
  public NodeSettings settings() {
    return read(ConfigFactory.defaultOverrides().withFallback(values));
  }

  /**
   * Returns the settings without the system properties of this JVM, which do not apply to the nodes
   * that a command starts.
   *
   * @throws WrongSettingsException with all errors
   */
  public NodeSettings alone() {
    return read(values);
  }

  /**
   * Returns the settings of a module outside the kernel, read from the same configuration.
   *
   * @param read creates the settings; its {@code IllegalArgumentException} starts with the key, as
   *     in "{@code cusinart.state.history} must be … but is …"
   * @throws WrongSettingsException with the first error and its line
   */
  public <T> T of(Function<Config, T> read) {
    try {
      return read.apply(resolved(ConfigFactory.defaultOverrides().withFallback(values)));
    } catch (IllegalArgumentException wrong) {
      String[] words = String.valueOf(wrong.getMessage()).split(" ", 2);
      throw refusal(words[0].replace(NodeSettings.ROOT + ".", ""), words[words.length - 1]);
    }
  }

  /** Returns only the values of the file, below {@code cusinart}. They are not validated. */
  public Config values() {
    return values;
  }

  private NodeSettings read(Config first) {
    return SettingsLoader.read(resolved(first).getConfig(NodeSettings.ROOT), file);
  }

  private static Config resolved(Config first) {
    Config all =
        first
            .withFallback(ConfigFactory.defaultApplication(ProgramClassLoader.ofCaller()))
            .withFallback(SettingsSchema.ofReference().defaults().atKey(NodeSettings.ROOT))
            // System properties are included here because the application's configuration may refer
            // to any of them.
            .withFallback(ConfigFactory.defaultOverrides().withoutPath(NodeSettings.ROOT));
    return SettingsSchema.ofReference()
        .withTypedValues(all.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true)));
  }

  /**
   * Creates the exception for a wrong value in the file.
   *
   * @param key the key without the leading {@code cusinart.}
   * @param why the reason, as in "must be …, but is …"
   */
  public WrongSettingsException refusal(String key, String why) {
    String path = NodeSettings.ROOT + "." + key;
    String text = key + " " + why;
    SettingError refusal =
        values.hasPath(path)
            ? SettingError.at(values.getValue(path).origin(), text)
            : new SettingError(file, 0, text);
    return new WrongSettingsException(List.of(refusal.toString()));
  }
}
