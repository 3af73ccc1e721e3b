package io.cusinart.files;

import java.io.IOException;
import java.io.OutputStream;

/** A function that writes all bytes of an object. It is called once, on the thread of the write. */
@FunctionalInterface
public interface ObjectContent {

  /**
   * Writes the bytes. Closing the stream is optional and has no effect. A wrapper around it must be
   * closed or flushed before this method returns, or else the object lacks the buffered bytes.
   */
  void writeTo(OutputStream out) throws IOException;
}
