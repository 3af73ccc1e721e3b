package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Calls.concurrent;
import static io.cusinart.benchmarks.features.Calls.repeated;
import static io.cusinart.benchmarks.features.Inputs.list;
import static io.cusinart.benchmarks.features.Inputs.newName;
import static io.cusinart.benchmarks.features.Inputs.numbers;
import static io.cusinart.benchmarks.features.Inputs.order;
import static io.cusinart.benchmarks.features.Inputs.orders;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.JobOptions;
import io.cusinart.api.SharedResult;
import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.features.Inputs.Order;
import io.cusinart.benchmarks.features.Workload.Run;
import java.io.Serializable;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;

/** The ways to run many tiny tasks. The size is the number of inputs. Stateless. */
final class JobFeatures {

  static final DistributedComputation<Order, Order> SAME = (order, _) -> order;

  static final Baseline MAP_ALL = new Baseline("`mapAll`", (c, n) -> mapAll(c, n, SAME));
  static final Baseline TASKS = new Baseline("concurrent single tasks", JobFeatures::singleTasks);

  private static final Baseline TWO_PUTS =
      new Baseline("two concurrent KVS puts each", (c, n) -> KvsFeatures.newPuts(c, 2 * n));
  private static final Baseline SERIALIZATION =
      new Baseline(ValueFeatures.COPIES, (c, n) -> ValueFeatures.copiedTwice(c, orders(n)));
  private static final Baseline SEQUENCE =
      new Baseline("tasks, one after another", JobFeatures::tasksInSequence);

  static final List<Feature> ALL =
      List.of(
          new Feature("job: mapAll", 100_000, MAP_ALL.workload(), SERIALIZATION),
          new Feature("job: stream", 100_000, (c, n) -> stream(c, n, SAME), MAP_ALL),
          new Feature(
              "job: a tenth fails", 10_000, (c, n) -> stream(c, n, JobFeatures::failSome), MAP_ALL),
          new Feature("job: invokeAll", 10_000, JobFeatures::invokeAll, TASKS),
          new Feature("job: nested tasks", 10_000, JobFeatures::nested, TASKS),
          new Feature(
              "job: ten inputs each", 1_000, (c, n) -> repeated(n, mapAll(c, 10, SAME)), SEQUENCE),
          new Feature("job: chain of shared results", 1_000, JobFeatures::chain, SEQUENCE),
          new Feature("job: shared value", 100_000, JobFeatures::share, SERIALIZATION),
          new Feature("job: with keys", 10_000, (c, n) -> keyed(c, n, newName()), TWO_PUTS),
          new Feature("job: with keys, resumed", 10_000, JobFeatures::resumed, TWO_PUTS),
          new Feature(
              "job: tasks print", 10_000, (c, n) -> mapAll(c, n, JobFeatures::print), MAP_ALL),
          new Feature(
              "job: blocking",
              100_000,
              (c, n) -> mapAll(c, n, DistributedComputation.blocking(SAME)),
              MAP_ALL),
          new Feature(
              "job: isolated",
              10_000,
              (c, n) -> mapAll(c, n, DistributedComputation.isolated(SAME)),
              MAP_ALL));

  private record Twice(int number) implements Callable<Integer>, Serializable {
    @Override
    public Integer call() {
      return 2 * number;
    }
  }

  /** Counts the nodes of a binary tree, with a task for each. */
  private record Halves() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer nodes, TaskContext context) {
      if (nodes <= 1) {
        return 1;
      }
      var left = context.engine().submit(this, nodes / 2);
      var right = context.engine().submit(this, nodes - nodes / 2 - 1);
      return 1 + left.join() + right.join();
    }
  }

  private JobFeatures() {}

  static Run mapAll(Client client, int count, DistributedComputation<Order, Order> computation) {
    List<Order> inputs = orders(count);
    return () -> client.engine().mapAll(computation, inputs);
  }

  static Run singleTasks(Client client, int count) {
    return concurrent(count, i -> client.engine().execute((Integer x, TaskContext _) -> 2 * x, i));
  }

  static Run tasksInSequence(Client client, int count) {
    return repeated(count, () -> client.engine().submit(SAME, order(1, 1)).join());
  }

  private static Run stream(
      Client client, int count, DistributedComputation<Order, Order> computation) {
    List<Order> inputs = orders(count);
    return () -> {
      try (var outcomes = client.engine().stream(computation, inputs)) {
        var _ = outcomes.filter(InputOutcome::isCompleted).count();
      }
    };
  }

  private static Order failSome(Order order, TaskContext context) {
    if (order.id() % 10 == 0) {
      throw new IllegalArgumentException("order " + order.id() + " is invalid");
    }
    return order;
  }

  private static Order print(Order order, TaskContext context) {
    System.out.println("order " + order.id());
    return order;
  }

  private static Run invokeAll(Client client, int count) {
    return () -> {
      try (var executor = client.engine().asExecutorService()) {
        for (Future<Integer> result : executor.invokeAll(list(count, Twice::new))) {
          result.get();
        }
      }
    };
  }

  private static Run nested(Client client, int count) {
    return () -> client.engine().submit(new Halves(), count).join();
  }

  private static Run chain(Client client, int length) {
    ExecutionEngine engine = client.engine();
    return () -> {
      SharedResult<Integer> last = engine.submitShared((Integer x, TaskContext _) -> x, 0);
      for (int i = 0; i < length; i++) {
        try (var previous = last) {
          last =
              engine.submitShared(
                  (SharedResult<Integer> x, TaskContext _) -> x.get() + 1, previous);
        }
      }
      try (var result = last) {
        result.get();
      }
    };
  }

  private static Run share(Client client, int count) {
    List<Order> value = orders(count);
    return () -> {
      try (var shared = client.engine().share(value)) {
        client.engine().mapAll((Integer _, TaskContext _) -> shared.get().size(), numbers(1_000));
      }
    };
  }

  private static Run keyed(Client client, int count, String prefix) {
    List<Order> inputs = orders(count);
    var options = JobOptions.named("keyed").withKeys((Order order) -> prefix + "/" + order.id());
    return () -> client.engine().mapAll(SAME, inputs, options);
  }

  private static Run resumed(Client client, int count) throws Exception {
    Run job = keyed(client, count, "resumed");
    job.run();
    return job;
  }
}
