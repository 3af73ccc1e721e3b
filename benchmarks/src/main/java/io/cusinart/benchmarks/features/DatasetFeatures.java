package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Calls.repeated;
import static io.cusinart.benchmarks.features.Inputs.numbers;
import static io.cusinart.benchmarks.features.Inputs.order;
import static io.cusinart.benchmarks.features.Inputs.orders;
import static io.cusinart.benchmarks.features.Inputs.part;
import static io.cusinart.benchmarks.features.Inputs.table;

import io.cusinart.benchmarks.features.Inputs.Order;
import io.cusinart.benchmarks.features.Workload.Run;
import io.cusinart.dataflow.Dataset;
import io.cusinart.dataflow.Dataset.Ordering;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Datasets. The size is the number of rows, sources or rounds. Stateless. */
final class DatasetFeatures {

  private static final int ROWS = 1_000_000;

  /** One for each task thread of three nodes on two cores. */
  private static final int PARTITIONS = 6;

  private static final int ROWS_OF_A_SOURCE = 100;
  private static final int WORDS_OF_A_DOCUMENT = 100;
  private static final int GROUPS_OF_DOCUMENTS = 12;
  private static final int ROWS_OF_A_ROUND = 600;

  private static final Baseline SIX_PARTITIONS =
      new Baseline(
          "the same in 6 partitions",
          (c, n) -> sumUp(sources(c, n).withShufflePartitions(PARTITIONS)));
  private static final Baseline TWELVE_SOURCES =
      new Baseline("the same in 12 sources", (c, n) -> countWords(c, n, GROUPS_OF_DOCUMENTS));
  private static final Baseline SMALL_JOB =
      new Baseline("a small `mapAll` each", (c, n) -> repeated(n, smallJob(c)));
  private static final Baseline THREE_SMALL_JOBS =
      new Baseline("three small `mapAll` each", (c, n) -> repeated(3 * n, smallJob(c)));

  static final List<Feature> ALL =
      List.of(
          operator(
              "filter",
              d -> d.filter(o -> o.price() > 9).count(),
              s -> s.filter(o -> o.price() > 9).count()),
          operator("toList", Dataset::toList, Stream::toList),
          operator("distinct", d -> d.distinct().count(), s -> s.distinct().count()),
          operator(
              "reduceByKey",
              d -> d.reduceByKey(Order::customer, Order::price, Double::sum).count(),
              s -> s.collect(Collectors.toMap(Order::customer, Order::price, Double::sum))),
          operator("groupBy", d -> d.groupBy(Order::customer).count(), DatasetFeatures::byCustomer),
          operator("mapGroups", DatasetFeatures::cheapestTwo, DatasetFeatures::cheapestTwoLocally),
          operator(
              "top",
              d -> d.top(1_000, Ordering.by(Order::price)),
              s -> s.sorted(Comparator.comparingDouble(Order::price)).limit(1_000).toList()),
          operator(
              "cache, three passes",
              DatasetFeatures::threePasses,
              DatasetFeatures::threePassesLocally),
          new Feature(
              "dataset: join",
              ROWS,
              DatasetFeatures::join,
              oneThread(DatasetFeatures::joinLocally)),
          new Feature(
              "dataset: semiJoin",
              ROWS,
              DatasetFeatures::semiJoin,
              oneThread(DatasetFeatures::semiJoinLocally)),
          new Feature(
              "dataset: shuffle of small sources",
              1_000,
              (c, n) -> sumUp(sources(c, n)),
              SIX_PARTITIONS),
          new Feature(
              "dataset: read of documents", 8_000, (c, n) -> countWords(c, n, n), TWELVE_SOURCES),
          new Feature(
              "dataset: rounds of aggregate", 1_000, DatasetFeatures::aggregateRounds, SMALL_JOB),
          new Feature(
              "dataset: rounds of shuffles",
              300,
              DatasetFeatures::shuffleRounds,
              THREE_SMALL_JOBS));

  private DatasetFeatures() {}

  private static Feature operator(
      String name, Function<Dataset<Order>, Object> query, Function<Stream<Order>, Object> local) {
    return new Feature(
        "dataset: " + name,
        ROWS,
        (c, n) -> computing(() -> query.apply(dataset(c, n))),
        oneThread(n -> local.apply(table(n))));
  }

  private static Baseline oneThread(IntFunction<Object> query) {
    return new Baseline("a stream on one thread", (_, n) -> computing(() -> query.apply(n)));
  }

  private static Run computing(Callable<Object> query) {
    return query::call;
  }

  static Dataset<Order> dataset(Client client, int rows) {
    return Dataset.read(client.engine(), numbers(PARTITIONS), (i, _) -> part(i, PARTITIONS, rows));
  }

  private static Map<String, List<Order>> byCustomer(Stream<Order> orders) {
    return orders.collect(Collectors.groupingBy(Order::customer));
  }

  private static long cheapestTwo(Dataset<Order> orders) {
    return orders
        .mapGroups(Order::customer, Ordering.by(Order::price), (_, group) -> group.limit(2))
        .count();
  }

  private static long cheapestTwoLocally(Stream<Order> orders) {
    return byCustomer(orders).values().stream()
        .flatMap(group -> group.stream().sorted(Comparator.comparingDouble(Order::price)).limit(2))
        .count();
  }

  private static long threePasses(Dataset<Order> orders) {
    try (var cached = orders.cache()) {
      return IntStream.range(0, 3).mapToLong(i -> cached.filter(o -> o.price() > i).count()).sum();
    }
  }

  private static long threePassesLocally(Stream<Order> orders) {
    List<Order> cached = orders.toList();
    return IntStream.range(0, 3)
        .mapToLong(i -> cached.stream().filter(o -> o.price() > i).count())
        .sum();
  }

  private static Run join(Client client, int rows) {
    Dataset<Order> right = dataset(client, rows);
    return dataset(client, rows).join(right, Order::id, Order::id, (a, b) -> a.price() + b.price())
        ::count;
  }

  private static long joinLocally(int rows) {
    var right = table(rows).collect(Collectors.groupingBy(Order::id));
    return table(rows)
        .flatMap(
            a -> right.getOrDefault(a.id(), List.of()).stream().map(b -> a.price() + b.price()))
        .count();
  }

  private static Run semiJoin(Client client, int rows) {
    return dataset(client, rows).semiJoin(dataset(client, rows / 10).map(Order::id), Order::id)
        ::count;
  }

  private static long semiJoinLocally(int rows) {
    Set<Long> ids = table(rows / 10).map(Order::id).collect(Collectors.toSet());
    return table(rows).filter(order -> ids.contains(order.id())).count();
  }

  private static Dataset<Order> sources(Client client, int count) {
    return Dataset.read(client.engine(), numbers(count), (_, _) -> table(ROWS_OF_A_SOURCE));
  }

  private static Run sumUp(Dataset<Order> orders) {
    return orders.reduceByKey(Order::id, Order::price, Double::sum)::toList;
  }

  private static Run countWords(Client client, int documents, int sources) {
    Dataset<String> words =
        Dataset.read(
            client.engine(),
            numbers(sources),
            (i, _) ->
                IntStream.range(i * documents / sources, (i + 1) * documents / sources)
                    .boxed()
                    .flatMap(DatasetFeatures::wordsOf));
    return words.reduceByKey(word -> word, _ -> 1L, Long::sum)::toList;
  }

  /** Returns words of a vocabulary of 10,000, in which the first ones are the most frequent. */
  private static Stream<String> wordsOf(int document) {
    return new SplittableRandom(document)
        .doubles(WORDS_OF_A_DOCUMENT)
        .mapToObj(draw -> "word" + (int) Math.pow(10_000, draw));
  }

  private static Run smallJob(Client client) {
    return JobFeatures.mapAll(client, PARTITIONS, JobFeatures.SAME);
  }

  private static Run aggregateRounds(Client client, int rounds) {
    return () -> {
      try (var cached = dataset(client, 10 * ROWS_OF_A_ROUND).cacheDecoded()) {
        for (int i = 0; i < rounds; i++) {
          var _ = cached.aggregate(orders -> orders.mapToDouble(Order::price).sum(), Double::sum);
        }
      }
    };
  }

  private static Run shuffleRounds(Client client, int rounds) {
    return () -> {
      Dataset<Map.Entry<Long, Double>> ranks =
          dataset(client, ROWS_OF_A_ROUND).map(order -> Map.entry(order.id(), 1.0)).cache();
      for (int i = 0; i < rounds; i++) {
        try (var previous = ranks) {
          ranks =
              previous
                  .reduceByKey(
                      rank -> (rank.getKey() * 7 + 1) % ROWS_OF_A_ROUND,
                      Map.Entry::getValue,
                      Double::sum)
                  .cache();
          ranks.count();
        }
      }
      ranks.close();
    };
  }
}
