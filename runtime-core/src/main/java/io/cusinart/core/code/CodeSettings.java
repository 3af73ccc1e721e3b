package io.cusinart.core.code;

import com.typesafe.config.Config;
import io.cusinart.core.program.ProgramEnvironment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code cusinart.code}. Immutable.
 *
 * @param shipping true if a worker loads the builds of clients
 * @param taskOutput true if a client prints the output of its tasks
 * @param variables the names of the environment variables that a client passes to its tasks
 * @param properties the names of the system properties that a client passes to its tasks
 */
public record CodeSettings(
    boolean shipping,
    long maxBuildBytes,
    long maxStoreBytes,
    boolean taskOutput,
    List<String> variables,
    List<String> properties) {
  /** The key of {@link #shipping}. */
  public static final String SHIPPING = "cusinart.code.shipping";

  /** The key of {@link #taskOutput}. */
  public static final String TASK_OUTPUT = "cusinart.code.task-output";

  /** The key of the setting that isolates all tasks of a program. */
  public static final String ISOLATE_ALL = "cusinart.code.isolate-tasks";

  /** The key of {@link #variables}. */
  public static final String VARIABLES = "cusinart.code.environment-variables";

  /** The key of {@link #properties}. */
  public static final String PROPERTIES = "cusinart.code.system-properties";

  static final String MAX_BUILD_BYTES = "cusinart.code.max-build-bytes";
  static final String MAX_STORE_BYTES = "cusinart.code.max-store-bytes";

  /** Checks that one build fits into the store. */
  public CodeSettings {
    if (maxBuildBytes < 1 || maxBuildBytes > maxStoreBytes) {
      throw new IllegalArgumentException(
          "%s must be 1 to %s, the value of %s, but is %s"
              .formatted(MAX_BUILD_BYTES, maxStoreBytes, MAX_STORE_BYTES, maxBuildBytes));
    }
  }

  /** Reads the settings. */
  public static CodeSettings from(Config config) {
    return new CodeSettings(
        config.getBoolean(SHIPPING),
        config.getBytes(MAX_BUILD_BYTES),
        config.getBytes(MAX_STORE_BYTES),
        config.getBoolean(TASK_OUTPUT),
        config.getStringList(VARIABLES),
        config.getStringList(PROPERTIES));
  }

  /** Returns the present values of the variables and properties that a client passes. */
  public ProgramEnvironment readEnvironment() {
    return new ProgramEnvironment(
        valuesOf(variables, System::getenv), valuesOf(properties, System::getProperty));
  }

  private static Map<String, String> valuesOf(
      List<String> names, Function<String, @Nullable String> lookup) {
    var values = new HashMap<String, String>();
    for (String name : names) {
      Optional.ofNullable(name.isEmpty() ? null : lookup.apply(name))
          .ifPresent(value -> values.put(name, value));
    }
    return values;
  }
}
