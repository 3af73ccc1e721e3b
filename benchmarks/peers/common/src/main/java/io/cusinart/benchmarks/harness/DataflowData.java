package io.cusinart.benchmarks.harness;

import java.io.Serializable;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The seeded input of a workload of {@code bench dataflow}, and the functions that all systems
 * apply to it. Immutable.
 *
 * @param rows the number of rows in each partition
 */
public record DataflowData(int partitions, int rows) implements Serializable {

  static final int DIMENSIONS = 10;
  private static final int ROWS_PER_KEY = 5;

  /** A line of a table of sales. */
  public record Sale(String customer, long cents) {
    /** Parses a line of {@link #sales}. */
    public static Sale parse(String line) {
      int first = line.indexOf(',');
      int last = line.lastIndexOf(',');
      return new Sale(line.substring(0, first), Long.parseLong(line, last + 1, line.length(), 10));
    }
  }

  /** The left side of the join. */
  public record Order(long customer, long cents) {}

  /** The right side of the join. */
  public record Customer(long id, String name) {}

  /** A row of about 100 bytes. Its values are whole numbers, so their sums are exact. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Reading(String sensor, double[] values) {}

  /**
   * The share of one partition in a round of k-means.
   *
   * @param process the process that has computed it
   * @param sums for each centre, the sum of its points and then their number
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Assignment(long process, double[][] sums) {}

  /** The number and a checksum of the rows of a result, whatever their order. */
  public record Digest(long rows, long checksum) {
    /** The digest of no rows. */
    public static final Digest EMPTY = new Digest(0, 0);

    /** Returns the digest of one row. */
    public static Digest of(String key, long value) {
      return new Digest(1, key.hashCode() * value);
    }

    /** Returns the digest of one row with a vector. */
    public static Digest of(String key, double[] values) {
      long weighted = 0;
      for (double each : values) {
        weighted = 3 * weighted + (long) each;
      }
      return of(key, weighted);
    }

    /** Returns the digest of the rows of both. */
    public Digest plus(Digest other) {
      return new Digest(rows + other.rows, checksum + other.checksum);
    }
  }

  /** Returns the numbers of the partitions. */
  public List<Integer> indexes() {
    return IntStream.range(0, partitions).boxed().toList();
  }

  /** Returns the number of different keys from which those of the rows are drawn. */
  int keys() {
    return (int) Math.max(1, (long) partitions * rows / ROWS_PER_KEY);
  }

  /** Returns random points in the unit cube. */
  public Stream<double[]> points(int partition) {
    var random = new SplittableRandom(partition);
    return IntStream.range(0, rows).mapToObj(_ -> random.doubles(DIMENSIONS).toArray());
  }

  /** Returns lines with a customer, a date and an amount. */
  public Stream<String> sales(int partition) {
    var random = new SplittableRandom(partition);
    return IntStream.range(0, rows)
        .mapToObj(
            _ -> "customer-" + random.nextInt(keys()) + ",2026-01-01," + random.nextInt(10_000));
  }

  /** Returns orders of random customers. */
  public Stream<Order> orders(int partition) {
    var random = new SplittableRandom(partition);
    return IntStream.range(0, rows)
        .mapToObj(_ -> new Order(random.nextInt(keys()), random.nextInt(10_000)));
  }

  /** Returns a share of all customers. */
  public Stream<Customer> customers(int partition) {
    return IntStream.iterate(partition, id -> id < keys(), id -> id + partitions)
        .mapToObj(id -> new Customer(id, "customer-" + id));
  }

  /** Returns readings of random sensors. */
  public Stream<Reading> readings(int partition) {
    var random = new SplittableRandom(partition);
    return IntStream.range(0, rows)
        .mapToObj(_ -> {
          var values = new double[DIMENSIONS];
          Arrays.setAll(values, _ -> random.nextInt(1 << 20));
          return new Reading("sensor-" + (1_000_000_000_000L + random.nextInt(keys())), values);
        });
  }

  /** Returns the sum of two vectors. */
  public static double[] add(double[] a, double[] b) {
    var sum = new double[a.length];
    Arrays.setAll(sum, i -> a[i] + b[i]);
    return sum;
  }

  /** Assigns each point to its nearest centre, as in Lloyd's algorithm. */
  public static Assignment assign(Iterator<double[]> points, double[][] centres) {
    var sums = new double[centres.length][DIMENSIONS + 1];
    while (points.hasNext()) {
      double[] point = points.next();
      double[] sum = sums[nearest(point, centres)];
      for (int i = 0; i < DIMENSIONS; i++) {
        sum[i] += point[i];
      }
      sum[DIMENSIONS]++;
    }
    return new Assignment(ProcessHandle.current().pid(), sums);
  }

  private static int nearest(double[] point, double[][] centres) {
    int best = 0;
    double least = Double.MAX_VALUE;
    for (int centre = 0; centre < centres.length; centre++) {
      double distance = 0;
      for (int i = 0; i < point.length; i++) {
        double difference = point[i] - centres[centre][i];
        distance += difference * difference;
      }
      if (distance < least) {
        least = distance;
        best = centre;
      }
    }
    return best;
  }
}
