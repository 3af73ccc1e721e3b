package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Inputs.list;
import static io.cusinart.benchmarks.features.Inputs.newName;
import static io.cusinart.benchmarks.features.Inputs.numbers;
import static io.cusinart.benchmarks.features.Inputs.order;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.features.Workload.Run;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogRecord;
import io.cusinart.log.CommitLogs;
import io.cusinart.log.ConsumerGroup;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/** The commit log and its processors. The size is the number of records. Stateless. */
final class LogFeatures {

  private static final int PAGE = 1_000;

  /** Assigns records to keys. */
  private enum Keys {
    MANY(i -> i % 1_000),
    TWENTY(i -> i % 20),
    FOUR(i -> i % 4),
    SKEWED(i -> (int) (200 * Math.pow(new SplittableRandom(i).nextDouble(), 2)));

    // The functions have no state.
    @SuppressWarnings("ImmutableEnumChecker")
    private final IntUnaryOperator number;

    Keys(IntUnaryOperator number) {
      this.number = number;
    }

    String of(int record) {
      return "key-" + number.applyAsInt(record);
    }
  }

  private static final Baseline MAP_ALL = new Baseline("`mapAll`", LogFeatures::mapAll);

  static final List<Feature> ALL =
      List.of(
          new Feature("log: append", 100_000, LogFeatures::append, MAP_ALL),
          new Feature("log: replay", 100_000, LogFeatures::replay, MAP_ALL),
          new Feature(
              "log: processor", 100_000, (c, n) -> process(c, group(c, n, Keys.MANY)), MAP_ALL),
          new Feature("log: processor with results", 100_000, LogFeatures::processToLog, MAP_ALL),
          new Feature(
              "log: key order, 1,000 keys",
              100_000,
              (c, n) -> process(c, group(c, n, Keys.MANY).inKeyOrder()),
              MAP_ALL),
          new Feature(
              "log: key order, 4 keys",
              10_000,
              (c, n) -> process(c, group(c, n, Keys.FOUR).inKeyOrder()),
              MAP_ALL),
          waiting("20 keys", Keys.TWENTY),
          waiting("skewed keys", Keys.SKEWED));

  private LogFeatures() {}

  private static Feature waiting(String name, Keys keys) {
    return new Feature(
        "log: key order, " + name + " that wait",
        2_000,
        (c, n) -> processWaiting(c, group(c, n, keys).inKeyOrder()),
        new Baseline("a thread for each key", (_, n) -> threadForEachKey(n, keys)));
  }

  private static List<String> texts(int count) {
    return list(count, i -> order(i, count).toString());
  }

  private static void appendAll(CommitLog log, List<String> texts, Keys keys) {
    try (var producer = log.producer(Duration.ofMinutes(1))) {
      for (int i = 0; i < texts.size(); i++) {
        var _ = producer.append(keys.of(i), texts.get(i));
      }
    }
  }

  private static CommitLog filled(Client client, int records, Keys keys) {
    CommitLog log =
        client
            .service(CommitLogs.class)
            .create("filled-" + records + "-" + keys.name().toLowerCase(Locale.ROOT));
    if (Stages.join(log.read(0, 1)).isEmpty()) {
      appendAll(log, texts(records), keys);
    }
    return log;
  }

  private static ConsumerGroup group(Client client, int records, Keys keys) {
    return filled(client, records, keys).group(newName());
  }

  private static Run mapAll(Client client, int count) {
    List<String> inputs = texts(count);
    return () -> client.engine().mapAll((String text, TaskContext _) -> text.substring(3), inputs);
  }

  static Run append(Client client, int count) {
    CommitLog log = client.service(CommitLogs.class).create(newName());
    List<String> texts = texts(count);
    return () -> appendAll(log, texts, Keys.MANY);
  }

  private static Run replay(Client client, int count) {
    CommitLog log = filled(client, count, Keys.MANY);
    return () -> {
      long offset = 0;
      while (offset < count) {
        offset += Stages.join(log.read(offset, PAGE)).size();
      }
    };
  }

  private static Run process(Client client, ConsumerGroup group) {
    return () -> {
      try (var processor = group.process(client.engine(), (each, _) -> each.text().substring(3))) {
        processor.awaitEnd();
      }
    };
  }

  private static Run processToLog(Client client, int count) {
    CommitLog results = client.service(CommitLogs.class).create(newName());
    return process(client, group(client, count, Keys.MANY).resultsTo(results));
  }

  private static Run processWaiting(Client client, ConsumerGroup group) {
    DistributedComputation<CommitLogRecord, String> call = (each, _) -> callDatabase(each.offset());
    return () -> {
      try (var processor = group.process(client.engine(), DistributedComputation.blocking(call))) {
        processor.awaitEnd();
      }
    };
  }

  private static Run threadForEachKey(int count, Keys keys) {
    var offsetsByKey = numbers(count).stream().collect(Collectors.groupingBy(keys::of)).values();
    return () -> {
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        offsetsByKey.forEach(
            offsets -> threads.execute(() -> offsets.forEach(LogFeatures::callDatabase)));
      }
    };
  }

  /** Waits for 2 ms, but for 50 ms with one record in twenty. */
  private static String callDatabase(long offset) {
    boolean slow = new SplittableRandom(~offset).nextInt(20) == 0;
    LockSupport.parkNanos(Duration.ofMillis(slow ? 50 : 2).toNanos());
    return "done";
  }
}
