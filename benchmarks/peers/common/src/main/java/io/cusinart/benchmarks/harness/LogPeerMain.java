package io.cusinart.benchmarks.harness;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server or the client of a {@link LogPeer}, in a JVM of its own. */
public final class LogPeerMain {

  /** The line of a server that listens. */
  public static final String READY = "ready";

  /** The first word of the line with the client's figures, in the order of {@link #ROWS}. */
  public static final String FIGURES = "figures";

  /** The names of the figures. */
  public static final List<String> ROWS =
      List.of(
          "produce in batches of 16 KiB, records/s",
          "produce in batches of 128 KiB, records/s",
          "consume, records/s",
          "produce one at a time, p50 in microseconds",
          "from produce to a waiting reader, p50 in microseconds");

  private static final int VALUE_BYTES = 100;
  private static final int LARGE_BYTES = 64 * 1_024;
  private static final int WARM_UP_FACTOR = 2;
  private static final double NANOS_PER_SECOND = 1e9;

  private LogPeerMain() {}

  /**
   * Takes {@code serve PORTS MEMBER DIRECTORY}, {@code measure PORTS NANOS}, {@code fill PORTS
   * BYTES} or {@code read PORTS RECORDS}.
   */
  public static void main(String[] args) throws Exception {
    ProcessHandle.current().parent().ifPresent(LogPeerMain::exitAfter);
    LogPeer peer = ServiceLoader.load(LogPeer.class).findFirst().orElseThrow();
    List<Integer> ports = Stream.of(args[1].split(",", -1)).map(Integer::valueOf).toList();
    long number = Long.parseLong(args[2]);
    if (args[0].equals("serve")) {
      peer.serve((int) number, ports, Path.of(args[3]));
      System.out.println(READY);
      new CountDownLatch(1).await();
    }
    List<Double> figures =
        switch (args[0]) {
          case "measure" -> measure(peer, ports, number);
          case "fill" -> fill(peer.open(ports, "large"), number);
          default -> List.of((double) peer.open(ports, "large").consume(number));
        };
    System.out.println(
        FIGURES + " " + figures.stream().map(String::valueOf).collect(Collectors.joining(" ")));
    System.exit(0);
  }

  private static void exitAfter(ProcessHandle parent) {
    var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
  }

  private static List<Double> measure(LogPeer peer, List<Integer> ports, long nanos)
      throws Exception {
    byte[] value = new byte[VALUE_BYTES];
    new Random(1).nextBytes(value);
    LogPeer.Client bulk = peer.open(ports, "bulk");
    long count = bulk.produce(value, 16 * 1_024, System.nanoTime() + WARM_UP_FACTOR * nanos);
    var figures = new ArrayList<Double>();
    for (int batchBytes : List.of(16 * 1_024, 128 * 1_024)) {
      long start = System.nanoTime();
      long produced = bulk.produce(value, batchBytes, start + nanos);
      figures.add(perSecond(produced, start));
      count += produced;
    }
    var _ = bulk.consume(count);
    long start = System.nanoTime();
    if (bulk.consume(count) != count * VALUE_BYTES) {
      throw new MeasurementFailure("the records that were read differ from those produced");
    }
    figures.add(perSecond(count, start));
    figures.addAll(measureLatency(peer.open(ports, "single"), value, nanos));
    return figures;
  }

  private static double perSecond(long count, long startNanos) {
    return (double) count * NANOS_PER_SECOND / (double) (System.nanoTime() - startNanos);
  }

  private static List<Double> measureLatency(LogPeer.Client log, byte[] value, long nanos)
      throws Exception {
    Callable<Long> acknowledged =
        () -> {
          log.produceOne(value);
          return System.nanoTime();
        };
    long count = time(acknowledged, WARM_UP_FACTOR * nanos).count();
    Samples single = time(acknowledged, nanos);
    var arrivals = new LinkedBlockingQueue<Long>(1);
    log.tail(count + single.count(), () -> arrivals.add(System.nanoTime()));
    Callable<Long> arrived =
        () -> {
          log.produceOne(value);
          return requireNonNull(arrivals.poll(1, TimeUnit.MINUTES), "a record has not arrived");
        };
    var _ = time(arrived, nanos);
    return List.of(single.percentile(50) / 1e3, time(arrived, nanos).percentile(50) / 1e3);
  }

  /** Repeats a call that returns the time of its end. */
  private static Samples time(Callable<Long> call, long nanos) throws Exception {
    var samples = new Samples();
    for (long start = System.nanoTime(), end = start + nanos;
        start < end;
        start = System.nanoTime()) {
      samples.add(call.call() - start);
    }
    return samples;
  }

  /** Returns the number of records, and their bytes a second. */
  private static List<Double> fill(LogPeer.Client log, long bytes) throws Exception {
    byte[] value = new byte[LARGE_BYTES];
    new Random(1).nextBytes(value);
    long start = System.nanoTime();
    long count = 0;
    while (count * LARGE_BYTES < bytes) {
      count += log.produce(value, LARGE_BYTES, System.nanoTime() + (long) NANOS_PER_SECOND);
    }
    return List.of((double) count, perSecond(count * LARGE_BYTES, start));
  }
}
