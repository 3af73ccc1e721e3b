package io.cusinart.core.internal.handles;

/**
 * The format in which a task stores its shared result. Like {@link ResultHandle}, it is encoded as
 * a class with a serializer of its own. A worker without shared results therefore returns the task
 * unstarted, even if it finds these classes in a shipped build.
 */
public enum ResultFormat {
  /** Blocks of encoded lists, with a CRC32C for each part. */
  BLOCKS
}
