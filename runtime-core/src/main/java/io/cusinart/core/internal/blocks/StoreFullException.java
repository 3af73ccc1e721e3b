package io.cusinart.core.internal.blocks;

/** Thrown if a node has no room for further shared results. Has no stack trace. */
final class StoreFullException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception that tells why nothing can be written to disk. */
  StoreFullException(long maxMemoryBytes, String reason) {
    super(
        "shared results exceed the %s bytes that %s and the stored data of services leave them, and cannot be written to disk: %s; close results earlier, free disk space, or raise %s"
            .formatted(maxMemoryBytes, BlockSettings.MAX_MEMORY, reason, BlockSettings.MAX_DISK),
        null,
        false,
        false);
  }
}
