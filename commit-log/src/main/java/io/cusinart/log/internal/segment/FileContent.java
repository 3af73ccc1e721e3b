package io.cusinart.log.internal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A way to read a part of one file. May block. */
@FunctionalInterface
interface FileContent {

  /** Fills the buffer. */
  void read(long position, ByteBuffer target) throws IOException;
}
