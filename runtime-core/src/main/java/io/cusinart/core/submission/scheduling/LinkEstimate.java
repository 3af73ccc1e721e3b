package io.cusinart.core.submission.scheduling;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The measured latency and rate of the link to one worker, and the large messages in flight on it.
 * Thread-safe; of concurrent samples, one may be lost.
 */
final class LinkEstimate {

  /** The bytes in flight from which a round trip measures the rate, and not the latency. */
  static final long LARGE_BYTES = 256 * 1_024;

  /** Attempts up to this size are not counted as bytes in flight. */
  static final long SMALL_BYTES = 16 * 1_024;

  /** The rate by which windows are filled before a measurement: 4 MB/s. */
  private static final double CAUTIOUS_NANOS_PER_BYTE = 250;

  /** Shorter round trips differ by the scheduling of threads rather than by their links. */
  private static final long MIN_LATENCY_NANOS = 5_000_000;

  /** Pauses only ever lengthen a sample, so the latency is the minimum of this many. */
  private static final int LATENCY_SAMPLES = 4;

  /** The requests and expected results of the large attempts that are unanswered. */
  final AtomicLong bytesInFlight = new AtomicLong();

  // Both are 0 unless they are measured.
  private volatile long latencyNanos;
  private volatile double nanosPerByte;

  /** True while long round trips are being collected. */
  private volatile boolean rising;

  private volatile int round;

  // Guarded by this object.
  private long leastNanos = Long.MAX_VALUE;
  private int samples;
  private boolean latencyIsFresh;
  private boolean rateIsFresh;

  /**
   * Learns from the round trip of a small message.
   *
   * @param upperBound true if it may have waited behind many others, or in the same pause as an
   *     earlier sample
   */
  void observeLatency(long nanos, boolean upperBound) {
    long sample = withoutNoise(nanos);
    if (sample < latencyNanos) {
      latencyNanos = sample;
    }
    if (!upperBound && (sample > 0 || rising)) {
      addLatencySample(sample);
    }
  }

  private static long withoutNoise(long roundTripNanos) {
    return roundTripNanos < MIN_LATENCY_NANOS ? 0 : roundTripNanos;
  }

  /** Returns a number that changes with each sample of the latency. */
  int round() {
    return round;
  }

  private synchronized void addLatencySample(long nanos) {
    round = round + 1;
    latencyIsFresh = true;
    leastNanos = Math.min(leastNanos, nanos);
    rising = nanos > 0 && ++samples < LATENCY_SAMPLES;
    if (!rising) {
      latencyNanos = leastNanos;
      leastNanos = Long.MAX_VALUE;
      samples = 0;
    }
  }

  /** Learns from the time in which this many bytes were transferred. */
  synchronized void observeRate(long nanos, long bytes) {
    double sample = (double) Math.max(nanos - latencyNanos, nanos / 2) / (double) bytes;
    nanosPerByte = nanosPerByte == 0 ? sample : Math.sqrt(nanosPerByte * sample);
    rateIsFresh = true;
  }

  /** Halves what was not measured since the last call, so that a slow link is tried again. */
  synchronized void decay() {
    latencyNanos = latencyIsFresh ? latencyNanos : withoutNoise(latencyNanos / 2);
    double halved = nanosPerByte < 1 ? 0 : nanosPerByte / 2;
    nanosPerByte = rateIsFresh ? nanosPerByte : halved;
    latencyIsFresh = false;
    rateIsFresh = false;
  }

  /** Returns the time in transit of an attempt, with assumed values for what is not measured. */
  long transferNanos(long bytes, double assumedLatencyNanos, double assumedNanosPerByte) {
    double measured = nanosPerByte;
    double assumedNanos = assumedNanosPerByte * (double) bytes;
    double sendNanos =
        measured == 0 ? assumedNanos : measured * (double) (bytes + bytesInFlight.get());
    if (bytes <= SMALL_BYTES && sendNanos < assumedLatencyNanos) {
      // Such links must tie, or one that measured nanoseconds faster would get every task that
      // finds the workers idle.
      sendNanos = Math.min(assumedNanos, assumedLatencyNanos);
    }
    return ClampedNanos.of(Math.max(assumedLatencyNanos, (double) latencyNanos) + sendNanos);
  }

  /** Returns the time for which an attempt of this size may occupy the link. */
  long occupancyNanos(long bytes) {
    double measured = nanosPerByte;
    return bytes <= SMALL_BYTES
        ? 0
        : ClampedNanos.of((measured == 0 ? CAUTIOUS_NANOS_PER_BYTE : measured) * (double) bytes);
  }

  /** Returns the throughput of a worker, which either its threads or its link limit. */
  double tasksPerNano(long bytes, int threads, double runNanos) {
    double sendNanos = nanosPerByte * (double) bytes;
    return threads / Math.max((double) latencyNanos + sendNanos + runNanos, threads * sendNanos);
  }

  /** Returns the part of an attempt's time in transit that rests on measurements. */
  long measuredNanos(long bytes) {
    return transferNanos(bytes, 0, 0);
  }
}
