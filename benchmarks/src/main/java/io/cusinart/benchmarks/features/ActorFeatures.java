package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Inputs.list;
import static io.cusinart.benchmarks.features.Inputs.numbers;
import static io.cusinart.benchmarks.features.Inputs.order;
import static io.cusinart.benchmarks.features.Inputs.orders;

import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.benchmarks.features.Inputs.Order;
import io.cusinart.benchmarks.features.Workload.Run;
import java.util.ArrayList;
import java.util.List;

/** Spawned actors. The size is the number of actors, calls or elements. Stateless. */
final class ActorFeatures {

  private static final Baseline TWO_TASKS =
      new Baseline(
          "two tasks each, one after another", (c, n) -> JobFeatures.tasksInSequence(c, 2 * n));
  private static final Baseline ECHO =
      new Baseline("a task with the same value", (c, n) -> ValueFeatures.echoed(c, orders(n)));

  static final List<Feature> ALL =
      List.of(
          new Feature("actor: spawn and close", 1_000, ActorFeatures::spawnAndClose, TWO_TASKS),
          new Feature("actor: large call", 100_000, ActorFeatures::largeCall, ECHO),
          new Feature("actor: tell", 100_000, ActorFeatures::tell, JobFeatures.MAP_ALL),
          new Feature(
              "actor: calls from tasks", 10_000, ActorFeatures::callsFromTasks, JobFeatures.TASKS));

  private ActorFeatures() {}

  private static ActorHandle<List<Order>> spawn(Client client) {
    return client.engine().spawn(_ -> new ArrayList<>());
  }

  private static Run spawnAndClose(Client client, int count) {
    return () -> list(count, _ -> spawn(client)).forEach(ActorHandle::close);
  }

  private static Run largeCall(Client client, int count) {
    var actor = spawn(client);
    List<Order> value = orders(count);
    return () -> actor.call(_ -> value);
  }

  private static Run tell(Client client, int count) {
    var actor = spawn(client);
    List<Order> orders = orders(count);
    return () -> {
      orders.forEach(order -> actor.tell(list -> list.remove(order)));
      actor.call(List::size);
    };
  }

  private static Run callsFromTasks(Client client, int count) {
    var actor = spawn(client);
    return () ->
        client
            .engine()
            .mapAll((Integer _, TaskContext _) -> actor.call(List::size), numbers(count));
  }
}
