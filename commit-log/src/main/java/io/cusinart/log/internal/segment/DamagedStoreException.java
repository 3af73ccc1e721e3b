package io.cusinart.log.internal.segment;

import java.io.IOException;

/** A store does not have a valid batch at a position. */
final class DamagedStoreException extends IOException {

  private static final long serialVersionUID = 1L;

  DamagedStoreException(long position, String problem) {
    super("the batch at byte %s %s".formatted(position, problem));
  }
}
