package io.cusinart.files.internal.copy;

import java.io.IOException;
import java.util.function.LongConsumer;

/** The copy of one file in either direction. Its methods block, and may be called again. */
interface Transfer {

  /** Returns the name of the source, for messages. */
  String name();

  long size();

  /** Tests whether the target has the source's content already, and reports the bytes it reads. */
  boolean isUnchanged(LongConsumer compared) throws IOException;

  /**
   * Replaces a file or an object atomically, and uses the bytes that earlier attempts have left.
   */
  void copy(CopyProgress.Attempt attempt) throws IOException;

  /**
   * Returns the reason and the remedy for an exception of the local file.
   *
   * @throws io.cusinart.api.RuntimeFailure if the other files would fail too
   */
  String explain(IOException failed);
}
