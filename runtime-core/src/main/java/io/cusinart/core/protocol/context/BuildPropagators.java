package io.cusinart.core.protocol.context;

import org.jspecify.annotations.Nullable;

/**
 * The propagators for the tasks of a shipped build, which are created on first use. Thread-safe.
 */
public final class BuildPropagators {

  private volatile @Nullable Propagators found;

  /** Creates an instance that has not searched its build yet. */
  public BuildPropagators() {}

  /** Returns the node's propagators, followed by those that the build declares. */
  public Propagators get(Propagators ofNode, ClassLoader build) {
    Propagators known = found;
    return known != null ? known : search(ofNode, build);
  }

  private synchronized Propagators search(Propagators ofNode, ClassLoader build) {
    Propagators known = found;
    if (known == null) {
      known = ofNode.withProvidersOf(build);
      found = known;
    }
    return known;
  }
}
