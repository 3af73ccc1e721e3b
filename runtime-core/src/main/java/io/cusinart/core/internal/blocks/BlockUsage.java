package io.cusinart.core.internal.blocks;

/**
 * The shared results on one node. Immutable.
 *
 * @param memoryBytes the bytes that it holds in its heap
 * @param diskBytes the bytes that it holds on disk
 * @param spilledBytes the bytes that it has written to disk since it started
 * @param fetchedBytes the bytes that it has fetched from other nodes since it started
 */
public record BlockUsage(
    String node, long memoryBytes, long diskBytes, long spilledBytes, long fetchedBytes) {

  /** The name of the protocol, and of the command that lists the usage of all workers. */
  public static final String SERVICE = "cusinart-blocks";
}
