package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Calls.concurrent;
import static io.cusinart.benchmarks.features.Inputs.newName;
import static io.cusinart.benchmarks.features.Inputs.order;
import static io.cusinart.benchmarks.features.Inputs.orders;

import io.cusinart.benchmarks.features.Inputs.Order;
import io.cusinart.benchmarks.features.Workload.Run;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityType;
import java.util.ArrayList;
import java.util.List;

/** Stored entities. The size is the number of commands, or of records in a state. Stateless. */
final class EntityFeatures {

  private static final int CALLS = 100;
  private static final int IDS = 100;

  private static final Baseline KVS_PUTS =
      new Baseline("concurrent KVS puts", KvsFeatures::newPuts);
  private static final Baseline MANY_IDS =
      new Baseline("the same to many ids", (c, n) -> burst(c, n, n));
  private static final Baseline NO_KEYS =
      new Baseline("the same without keys", (c, n) -> burst(c, n, IDS));
  private static final Baseline SMALL_STATE =
      new Baseline("the same with one record", (c, _) -> changes(c, 1));

  static final List<Feature> ALL =
      List.of(
          new Feature("entity: burst to many ids", 10_000, MANY_IDS.workload(), KVS_PUTS),
          new Feature("entity: burst to one id", 10_000, (c, n) -> burst(c, n, 1), MANY_IDS),
          new Feature("entity: commands with keys", 10_000, EntityFeatures::withKeys, NO_KEYS),
          new Feature(
              "entity: 100 commands, large state", 4_000, EntityFeatures::changes, SMALL_STATE));

  /** Takes a number of items with which to fill it, or an order that replaces its first item. */
  record Cart(List<Order> items) implements Entity<Cart, Object, Integer> {
    @Override
    public Next<Cart, Integer> on(Object command) {
      List<Order> changed =
          command instanceof Integer count ? orders(count) : new ArrayList<>(items);
      if (command instanceof Order order) {
        changed.set(0, order);
      }
      return save(new Cart(changed), changed.size());
    }
  }

  private EntityFeatures() {}

  private static EntityType<Object, Integer> carts(Client client) {
    return Entities.open(client.node().services()).stored("cart", new Cart(orders(1)));
  }

  private static Run burst(Client client, int commands, int ids) {
    var carts = carts(client);
    String prefix = newName();
    return concurrent(commands, i -> carts.ask(prefix + i % ids, order(i, 9)));
  }

  private static Run withKeys(Client client, int commands) {
    var carts = carts(client);
    String prefix = newName();
    return concurrent(commands, i -> carts.ask(prefix + i % IDS, order(i, 9), prefix + i));
  }

  private static Run changes(Client client, int records) {
    var carts = carts(client);
    String id = newName();
    carts.ask(id, records).join();
    return concurrent(CALLS, 1, i -> carts.ask(id, order(i + 1, 9)));
  }
}
