package io.cusinart.benchmarks.harness;

import io.cusinart.benchmarks.harness.DataflowData.Assignment;
import io.cusinart.benchmarks.harness.DataflowData.Digest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;

/** The workloads of {@code bench dataflow}. */
public enum DataflowWorkload {
  /** Twenty rounds of k-means with ten centres. */
  KMEANS("k-means", 12, 200_000, 80),
  /** Totals by a string key. */
  TOTALS("reduce by key", 18, 500_000, 31),
  /** A join of orders with a fifth as many customers. */
  JOIN("join", 12, 400_000, 21),
  /** Sums of vectors by key, where combining before the shuffle saves little. */
  SMALL("reduce in small heaps", 18, 166_667, 100),
  /** Ten times as many partitions as {@link #SMALL}. */
  LARGE("the same, ten times the input", 180, 166_667, 100);

  private static final int ROUNDS = 20;
  private static final int CENTRES = 10;

  /**
   * The result of a run.
   *
   * @param moved how often, after the first round, a cached partition was read by a process that
   *     had not read it before
   */
  record Answer(Digest digest, int moved) {}

  private final String title;
  private final int partitions;
  private final int rows;
  private final int rowBytes;

  DataflowWorkload(String title, int partitions, int rows, int rowBytes) {
    this.title = title;
    this.partitions = partitions;
    this.rows = rows;
    this.rowBytes = rowBytes;
  }

  /** Returns the name in reports. */
  public String title() {
    return title;
  }

  /**
   * Returns the size of the input, as text or as plain fields, at a percentage of the full size.
   */
  public long bytes(int percent) {
    return (long) partitions * data(percent).rows() * rowBytes;
  }

  private DataflowData data(int percent) {
    return new DataflowData(partitions, (int) ((long) rows * percent / 100));
  }

  Answer run(DataflowPeer peer, int percent) {
    DataflowData data = data(percent);
    return switch (this) {
      case KMEANS -> cluster(peer, data);
      case TOTALS -> new Answer(peer.totals(data), 0);
      case JOIN -> new Answer(peer.join(data), 0);
      case SMALL, LARGE -> new Answer(peer.sumReadings(data), 0);
    };
  }

  private static Answer cluster(DataflowPeer peer, DataflowData data) {
    record Copy(int partition, long process) {}
    var copies = new HashSet<Copy>();
    double[][] centres = data.points(0).limit(CENTRES).toArray(double[][]::new);
    try (DataflowPeer.CachedPoints points = peer.cachePoints(data)) {
      for (int round = 0; round < ROUNDS; round++) {
        List<Assignment> shares = points.assign(centres);
        data.indexes().forEach(i -> copies.add(new Copy(i, shares.get(i).process())));
        centres = means(shares);
      }
    }
    var digest = new Digest(CENTRES, Arrays.deepHashCode(centres));
    return new Answer(digest, copies.size() - data.partitions());
  }

  /** Adds the shares in their order, so that all systems round alike. */
  private static double[][] means(List<Assignment> shares) {
    var means = new double[CENTRES][];
    for (int centre = 0; centre < CENTRES; centre++) {
      var sum = new double[DataflowData.DIMENSIONS + 1];
      for (Assignment share : shares) {
        sum = DataflowData.add(sum, share.sums()[centre]);
      }
      double count = sum[DataflowData.DIMENSIONS];
      means[centre] = Arrays.stream(sum, 0, DataflowData.DIMENSIONS).map(x -> x / count).toArray();
    }
    return means;
  }
}
