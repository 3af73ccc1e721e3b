package io.cusinart.core.operator.debug;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * The service of a worker that makes its child JVMs record themselves. Each child writes to the
 * {@link RecordingFolder} of the worker's recording. Thread-safe.
 */
public interface ChildRecorders {

  /**
   * Makes the present children record, and those that start later. The result completes when the
   * present ones do, or after some seconds.
   */
  CompletableFuture<Void> start(Path folder);

  /**
   * Ends a recording. The result completes when the children have written their files, or after
   * some seconds. It is the number of children that have existed since the start.
   */
  CompletableFuture<Integer> stop(Path folder);
}
