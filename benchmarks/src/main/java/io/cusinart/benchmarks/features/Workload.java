package io.cusinart.benchmarks.features;

/** Work of a given size, in two steps of which only the second is timed. */
@FunctionalInterface
interface Workload {

  /** Creates the inputs of one run, and returns the run. */
  Run prepare(Client client, int size) throws Exception;

  /** The timed step. */
  @FunctionalInterface
  interface Run {
    void run() throws Exception;
  }
}
