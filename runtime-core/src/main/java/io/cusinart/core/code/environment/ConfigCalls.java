package io.cusinart.core.code.environment;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.util.Arrays;
import java.util.List;

/**
 * The methods that shipped classes call instead of those of Typesafe Config that use system
 * properties or environment variables. All parameters are objects, so that one method stands for
 * several overloads. It is copied for each build like {@link EnvironmentCalls}. Thread-safe.
 */
public final class ConfigCalls {

  private static final BuildConfig BUILD = new BuildConfig(ConfigCalls.class.getClassLoader());

  private ConfigCalls() {}

  /** Replaces {@link ConfigFactory#load()}. */
  public static Config load() {
    return BUILD.load(List.of());
  }

  /** Replaces the overloads with one parameter. */
  public static Config load(Object first) {
    return BUILD.load(Arrays.asList(first));
  }

  /** Replaces the overloads with two parameters. */
  public static Config load(Object first, Object second) {
    return BUILD.load(Arrays.asList(first, second));
  }

  /** Replaces the overloads with three parameters. */
  public static Config load(Object first, Object second, Object third) {
    return BUILD.load(Arrays.asList(first, second, third));
  }

  /** Replaces the overload with four parameters. */
  public static Config load(Object first, Object second, Object third, Object fourth) {
    return BUILD.load(Arrays.asList(first, second, third, fourth));
  }

  /** Replaces {@link ConfigFactory#defaultOverrides()}. */
  public static Config defaultOverrides() {
    return BUILD.overrides();
  }

  /** Replaces {@link ConfigFactory#defaultOverrides(ClassLoader)}. */
  public static Config defaultOverrides(Object unused) {
    return BUILD.overrides();
  }

  /** Replaces {@link ConfigFactory#systemProperties}. */
  public static Config systemProperties() {
    return BUILD.properties();
  }

  /** Replaces {@link ConfigFactory#systemEnvironment}. */
  public static Config systemEnvironment() {
    return BUILD.variables();
  }

  /** Replaces {@link ConfigFactory#systemEnvironmentOverrides}. */
  public static Config systemEnvironmentOverrides() {
    return BUILD.variableOverrides();
  }

  /** Replaces {@link ConfigFactory#invalidateCaches}. */
  public static void invalidateCaches() {
    BUILD.invalidateCache();
  }

  /** Replaces {@link Config#resolve()}. */
  public static Config resolve(Object config) {
    return resolve(config, ConfigResolveOptions.defaults());
  }

  /** Replaces {@link Config#resolve(ConfigResolveOptions)}. */
  public static Config resolve(Object config, Object options) {
    return BUILD.resolve((Config) config, (ConfigResolveOptions) options);
  }
}
