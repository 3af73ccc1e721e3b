package io.cusinart.spring;

import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.settings.NodeSettings;

/**
 * A bean that changes the application's node before it starts, or uses it afterwards.
 *
 * <p>All beans of this type are called in Spring's order, on the thread that starts the application
 * context. They are called again, for a new node, when a stopped context is started again.
 */
public interface CusinartCustomizer {

  /** Returns the settings to use instead of these, which come from Spring's environment. */
  default NodeSettings settings(NodeSettings settings) {
    return settings;
  }

  /** Returns the extensions to use instead of these. */
  default Extensions extensions(Extensions extensions) {
    return extensions;
  }

  /**
   * Receives the node before the web server, listeners and schedulers start. The starter closes the
   * node. An exception fails the start of the application.
   */
  default void started(Cusinart node) {}
}
