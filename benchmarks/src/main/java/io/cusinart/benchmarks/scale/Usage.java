package io.cusinart.benchmarks.scale;

/**
 * What a cluster has used in an interval. Immutable.
 *
 * @param seconds the length of the interval
 * @param cpuMillis the CPU time of the members together
 * @param segments the TCP segments with data that were sent
 * @param connections the TCP connections that were accepted
 */
record Usage(double seconds, double cpuMillis, double segments, double connections) {

  /** Subtracts what the idle cluster uses in the same time. Noise can make a figure negative. */
  Usage minusIdle(Usage idle) {
    double scale = seconds / idle.seconds;
    return new Usage(
        seconds,
        cpuMillis - idle.cpuMillis * scale,
        segments - idle.segments * scale,
        connections - idle.connections * scale);
  }
}
