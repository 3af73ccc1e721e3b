package io.cusinart.dataflow.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.SharedResult;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.dataflow.Dataset;
import io.cusinart.dataflow.Dataset.Ordering;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The programs of docs/guide/dataflow.md that need no file store. */
@Tag("cluster")
@Tag("slow")
final class DataflowGuideTest {

  private static final LocalCluster CLUSTER = Cusinart.local(2);
  private static final int TILE = 4;

  private final ExecutionEngine engine = CLUSTER.engine();

  private record At(int i, int j) {}

  private record Order(long customer, long cents) {}

  private record Customer(long id, String city) {}

  @AfterAll
  static void stop() {
    CLUSTER.close();
  }

  /** The steps of k-means in the plane. A sum has the number of its points as a third element. */
  private static final class KMeans {
    static Stream<double[]> points(long seed) {
      var random = new Random(seed);
      return IntStream.range(0, 1_000)
          .mapToObj(
              i -> new double[] {10 * (i % 2) + random.nextGaussian(), random.nextGaussian()});
    }

    static double[][] sums(Iterator<double[]> points, double[][] centres) {
      var sums = new double[centres.length][3];
      points.forEachRemaining(point -> {
        int nearest = 0;
        for (int i = 1; i < centres.length; i++) {
          nearest = distance(point, centres[i]) < distance(point, centres[nearest]) ? i : nearest;
        }
        sums[nearest][0] += point[0];
        sums[nearest][1] += point[1];
        sums[nearest][2]++;
      });
      return sums;
    }

    static double distance(double[] a, double[] b) {
      return Math.hypot(a[0] - b[0], a[1] - b[1]);
    }

    static double[][] add(double[][] a, double[][] b) {
      return matrix(a.length, 3, (i, j) -> a[i][j] + b[i][j]);
    }

    static double[][] means(double[][] sums) {
      return matrix(sums.length, 2, (i, j) -> sums[i][j] / sums[i][2]);
    }
  }

  private interface Element {
    double at(int row, int column);
  }

  private static double[][] matrix(int rows, int columns, Element element) {
    return IntStream.range(0, rows)
        .mapToObj(i -> IntStream.range(0, columns).mapToDouble(j -> element.at(i, j)).toArray())
        .toArray(double[][]::new);
  }

  @Test
  void theExampleOfTheJavadocCountsWords() {
    // tag::words
    List<Map.Entry<String, Long>> counts =
        Dataset.of(engine, List.of("to be or", "not to be"), 2)
            .flatMap(line -> Stream.of(line.split(" ")))
            .reduceByKey(word -> word, _ -> 1L, Long::sum)
            .toList();
    // end::words

    assertThat(counts)
        .containsExactlyInAnyOrder(
            Map.entry("to", 2L), Map.entry("be", 2L), Map.entry("or", 1L), Map.entry("not", 1L));
  }

  @Test
  void kMeansFindsBothCentres() {
    List<Long> seeds = List.of(1L, 2L, 3L, 4L);
    double[][] centres = {{1, 1}, {2, 1}};
    // tag::kmeans
    try (var points =
        Dataset.read(engine, seeds, (seed, _) -> KMeans.points(seed)).cacheDecoded()) {
      for (int round = 0; round < 20; round++) {
        double[][] current = centres;
        var sums = points.aggregate(part -> KMeans.sums(part.iterator(), current), KMeans::add);
        centres = KMeans.means(sums);
      }
    }
    // end::kmeans

    assertThat(centres[0]).containsExactly(new double[] {0, 0}, within(0.1));
    assertThat(centres[1]).containsExactly(new double[] {10, 0}, within(0.1));
  }

  @Test
  void ordersAreJoinedWithCustomers() {
    var orders = Dataset.of(engine, List.of(new Order(1, 5), new Order(2, 7), new Order(3, 9)), 2);
    var customers =
        Dataset.of(engine, List.of(new Customer(1, "Oslo"), new Customer(2, "Oslo")), 2);
    // tag::join
    record Revenue(String city, long cents) {}
    var byCity =
        orders
            .join(
                customers,
                Order::customer,
                Customer::id,
                (o, c) -> new Revenue(c.city(), o.cents()))
            .reduceByKey(Revenue::city, Revenue::cents, Long::sum);
    // end::join
    // tag::options
    Options patient = Options.DEFAULT.withTimeout(Duration.ofHours(1));
    JobOptions job = JobOptions.named("revenue").withProgressBar().withTasks(patient);
    var rows = byCity.withJobOptions(job).toList();
    // end::options

    assertThat(rows).hasToString("[Oslo=12]");
  }

  @Test
  void customersWithoutOrdersAreKeptOrSelected() {
    var orders = Dataset.of(engine, List.of(new Order(1, 5), new Order(1, 7)), 2);
    var customers =
        Dataset.of(engine, List.of(new Customer(1, "Oslo"), new Customer(2, "Lima")), 2);
    // tag::outer
    var spent = // also with the cities in which nobody has ordered
        customers
            .leftJoin(
                orders,
                Customer::id,
                Order::customer,
                (c, order) -> Map.entry(c.city(), order.map(Order::cents).orElse(0L)))
            .reduceByKey(Map.Entry::getKey, Map.Entry::getValue, Long::sum);
    var withoutOrders = customers.antiJoin(orders.map(Order::customer), Customer::id);
    // end::outer

    assertThat(spent.toList())
        .containsExactlyInAnyOrder(Map.entry("Oslo", 12L), Map.entry("Lima", 0L));
    assertThat(withoutOrders.toList()).containsExactly(new Customer(2, "Lima"));
  }

  @Test
  void eachCustomerKeepsTheTwoLargestOrders() {
    var orders =
        Dataset.of(
            engine, List.of(new Order(1, 5), new Order(2, 1), new Order(1, 9), new Order(1, 7)), 2);
    // tag::groups
    Dataset<Order> twoLargestOfEach =
        orders.mapGroups(
            Order::customer, Ordering.by(Order::cents).reversed(), (_, group) -> group.limit(2));
    // end::groups

    assertThat(twoLargestOfEach.toList()).map(Order::cents).containsExactlyInAnyOrder(9L, 7L, 1L);
  }

  @Test
  void theLargestOrdersComeFirst() {
    var orders = Dataset.of(engine, List.of(new Order(2, 7), new Order(3, 5), new Order(1, 7)), 2);
    // tag::top
    Ordering<Order> largestFirst = Ordering.by(Order::cents).reversed().thenBy(Order::customer);
    List<Order> largest = orders.top(10, largestFirst);
    // end::top

    assertThat(largest).map(Order::customer).containsExactly(1L, 2L, 3L);
  }

  /** The matrix min(row, column) + 1, whose Cholesky factor has ones in its lower triangle. */
  private static double[][] tile(int i, int j) {
    return matrix(TILE, TILE, (r, c) -> Math.min(i * TILE + r, j * TILE + c) + 1);
  }

  private static double dot(double[] a, double[] b, int length) {
    return IntStream.range(0, length).mapToDouble(k -> a[k] * b[k]).sum();
  }

  private static double[][] update(double[][] c, double[][] a, double[][] b) {
    return matrix(TILE, TILE, (i, j) -> c[i][j] - dot(a[i], b[j], TILE));
  }

  private static double[][] factor(double[][] c) {
    var l = new double[TILE][TILE];
    for (int i = 0; i < TILE; i++) {
      for (int j = 0; j <= i; j++) {
        double rest = c[i][j] - dot(l[i], l[j], j);
        l[i][j] = i == j ? Math.sqrt(rest) : rest / l[j][j];
      }
    }
    return l;
  }

  private static double[][] solve(double[][] c, double[][] pivot) {
    var l = new double[TILE][TILE];
    for (int i = 0; i < TILE; i++) {
      for (int j = 0; j < TILE; j++) {
        l[i][j] = (c[i][j] - dot(l[i], pivot[j], j)) / pivot[j][j];
      }
    }
    return l;
  }

  private static double sum(double[][] tile) {
    return Stream.of(tile).flatMapToDouble(Arrays::stream).sum();
  }

  @Test
  @SuppressWarnings("NullAway") // The loops have put the tiles that they get.
  void tiledCholeskyFindsTheFactor() {
    int n = 4;
    // tag::cholesky
    var l = new LinkedHashMap<At, SharedResult<double[][]>>();
    for (int i = 0; i < n; i++) {
      for (int j = 0; j <= i; j++) {
        var tile = engine.submitShared((at, _) -> tile(at.i(), at.j()), new At(i, j));
        for (int k = 0; k < j; k++) {
          var a = l.get(new At(i, k));
          var b = l.get(new At(j, k));
          try (var old = tile) {
            tile = engine.submitShared((c, _) -> update(c.get(), a.get(), b.get()), old);
          }
        }
        var pivot = l.get(new At(j, j)); // null on the diagonal
        try (var old = tile) {
          l.put(
              new At(i, j),
              engine.submitShared(
                  (c, _) -> pivot == null ? factor(c.get()) : solve(c.get(), pivot.get()), old));
        }
      }
    }
    List<Double> sums = engine.mapAll((tile, _) -> sum(tile.get()), List.copyOf(l.values()));
    l.values().forEach(SharedResult::close);
    // end::cholesky

    assertThat(sums).containsExactly(10.0, 16.0, 10.0, 16.0, 16.0, 10.0, 16.0, 16.0, 16.0, 10.0);
  }
}
