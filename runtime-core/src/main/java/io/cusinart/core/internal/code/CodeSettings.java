package io.cusinart.core.internal.code;

import com.typesafe.config.Config;

/**
 * The settings {@code cusinart.code}. Immutable.
 *
 * @param shipping true if a worker loads the builds of clients
 * @param taskOutput true if a client prints the output of its tasks
 */
public record CodeSettings(
    boolean shipping, long maxBuildBytes, long maxStoreBytes, boolean taskOutput) {
  /** The key of {@link #shipping}. */
  public static final String SHIPPING = "cusinart.code.shipping";

  /** The key of {@link #taskOutput}. */
  public static final String TASK_OUTPUT = "cusinart.code.task-output";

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
        config.getBoolean(TASK_OUTPUT));
  }
}
