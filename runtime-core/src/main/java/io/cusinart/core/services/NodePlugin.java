package io.cusinart.core.services;

/**
 * The code of an application that runs on each node that {@code cusinart node} or {@code up}
 * starts, such as the declaration of its entities. The node finds implementations in the jars of
 * {@code --lib} by {@link java.util.ServiceLoader}.
 */
@FunctionalInterface
public interface NodePlugin {

  /** Starts on a node that has joined its cluster. May block; an exception ends the node. */
  void start(KernelServices node);
}
