package io.cusinart.benchmarks.scale;

/**
 * The resources that a cluster has used in an interval. Immutable.
 *
 * @param seconds the length of the interval
 * @param cpuMillis the CPU time of the members together
 * @param segments the TCP segments with data that were sent
 * @param connections the TCP connections that were accepted
 */
record Usage(double seconds, double cpuMillis, double segments, double connections) {

  private static final double BUSY_FACTOR = 1.5;

  /** Segments per node and second that are ignored, because heartbeats are spread unevenly. */
  private static final double TOLERANCE = 2;

  /** Returns true if a cluster of this size has sent clearly faster than in another interval. */
  boolean busierThan(Usage other, int nodes) {
    return segments / seconds > BUSY_FACTOR * other.segments / other.seconds + TOLERANCE * nodes;
  }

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
