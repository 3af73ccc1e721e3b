package io.cusinart.sharding.entity;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.Admin;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.ParentWatch;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A worker without a data directory: {@code NAME PORT SEED...}. Its command {@code round} deposits
 * a cent into each account and runs a task for each key, and replies with the distinct results.
 */
final class ReplicaMain {

  static final String UP = "the replica is up";
  private static final int KEYS = 64;

  private ReplicaMain() {}

  record Echo() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext task) {
      return input;
    }
  }

  private record Round(Cusinart node, String name) implements Admin.Handler {
    @Override
    public boolean changes(String verb) {
      return false;
    }

    @Override
    public CompletionStage<String> handle(Admin.Command command) {
      return CompletableFuture.supplyAsync(
          () -> runRound(node, name), node.services().scheduler()::execute);
    }
  }

  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    Cusinart node =
        Cusinart.start(
            NodeSettings.defaults()
                .withName(args[0])
                .withPort(Integer.parseInt(args[1]))
                .withSeeds(List.of(args).subList(2, args.length)));
    var _ = node.services().admin().register("round", new Round(node, args[0]));
    System.out.println(UP);
    node.whenEnded().toCompletableFuture().join();
  }

  private static String runRound(Cusinart node, String name) {
    var accounts = node.services().service(Entities.class).stored("account", new Account(0));
    var seen = new TreeSet<String>();
    for (int i = 0; i < KEYS; i++) {
      Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("key-" + i));
      seen.add(node.engine().submit(new Echo(), name, once).join());
      seen.add(Stages.join(accounts.ask("account-" + i, new Account.Deposit(1))).toString());
    }
    return "{\"seen\":\"%s\"}".formatted(seen);
  }
}
