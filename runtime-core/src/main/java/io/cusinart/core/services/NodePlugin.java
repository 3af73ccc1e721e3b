package io.cusinart.core.services;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.Set;

/**
 * A service that runs on each worker of a cluster. Nodes find implementations by {@link
 * java.util.ServiceLoader}, on their class path and in the jars of {@code --lib}. Commands also
 * create an instance of a plugin that has a name or checks its settings, so such a plugin must do
 * its work in {@link #start} and not in its constructor.
 *
 * <p>The plugin's settings are a section below {@code cusinart} in the {@code reference.conf} of
 * its jar, and {@link KernelServices#config} returns their values. If the section has the name of
 * the plugin, optionally followed by {@code -service}, {@code cusinart up} and {@code
 * Cusinart.local} give each of its settings named {@code port} a different value on each node.
 */
@FunctionalInterface
public interface NodePlugin {

  /** Starts on a node that has joined its cluster. May block; an exception ends a starting node. */
  void start(KernelServices node);

  /**
   * Returns the name by which {@code --service} enables this plugin: lower-case letters, digits and
   * hyphens. By default a plugin has no name, and {@code cusinart node} always starts it.
   */
  default Optional<String> name() {
    return Optional.empty();
  }

  /**
   * Returns the position in the start order; lower values start earlier. The default is 0.
   * Replicated state, the store and the chat start before that, and self-healing starts last.
   */
  default int order() {
    return 0;
  }

  /**
   * Returns the types that {@link #start} passes to {@link KernelServices#provide}. A node uses
   * them to find the plugin when a task asks for a type that is missing.
   */
  default Set<Class<?>> provides() {
    return Set.of();
  }

  /**
   * Returns true if the plugin need not be enabled: it starts on all workers when one of its
   * {@linkplain #provides types} is first requested, and afterwards with each node.
   */
  default boolean startsOnDemand() {
    return false;
  }

  /**
   * Connects a client to the service of its workers, and {@linkplain KernelServices#provide
   * provides} the plugin's {@linkplain #provides types} there. A client calls this when its program
   * asks for such a type, if the plugin has a name and does not start on demand. May block; after
   * an exception, the next request calls it again. Does nothing by default.
   */
  default void provideOnClient(KernelServices client) {}

  /**
   * Validates the plugin's settings before a command starts any node.
   *
   * @throws IllegalArgumentException with a message that begins with the full key, such as
   *     "cusinart.bank.limit must be positive but is 0"
   */
  default void checkSettings(Config config) {}
}
