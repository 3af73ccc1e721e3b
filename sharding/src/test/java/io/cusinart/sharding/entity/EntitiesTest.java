package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.Account.Balance;
import io.cusinart.sharding.entity.Account.Command;
import io.cusinart.sharding.entity.Account.Deposit;
import io.cusinart.sharding.entity.Account.InsufficientFunds;
import io.cusinart.sharding.entity.Account.Reply;
import io.cusinart.sharding.entity.Account.Withdraw;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests stored entities on a simulated cluster. */
final class EntitiesTest {

  private static final ShardSettings SETTINGS =
      ShardSettings.DEFAULT.withSpace(new HashSpace(2, 3));

  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  private final List<EntityType<Command, Reply>> accounts =
      cluster.nodes().stream().map(EntitiesTest::open).toList();

  private static EntityType<Command, Reply> open(SimulatedNode node) {
    return Entities.open(node.services(), SETTINGS).stored("account", new Account(0));
  }

  private Reply ask(int node, String id, Command command) {
    return cluster.await(accounts.get(node - 1).ask(id, command));
  }

  @Test
  void anEntityIsTheSameFromAllNodes() {
    assertThat(ask(1, "alice", new Deposit(500))).isEqualTo(new Balance(500));
    assertThat(ask(2, "alice", new Withdraw(200))).isEqualTo(new Balance(300));
    assertThat(ask(3, "alice", new Withdraw(400))).isEqualTo(new InsufficientFunds(100));
    assertThat(ask(3, "bob", new Withdraw(1))).isEqualTo(new InsufficientFunds(1));
  }

  @Test
  void concurrentCommandsOfAllNodesTakeEffectOnceEachWhileANodeIsKilled() {
    assertThat(ask(1, "alice", new Deposit(0))).isEqualTo(new Balance(0));
    var replies = new ArrayList<CompletableFuture<Reply>>();
    for (int i = 0; i < 200; i++) {
      replies.add(accounts.get(i % 2).ask("alice", new Deposit(1)));
      cluster.advance(Duration.ofMillis(2));
      if (i == 100) {
        cluster.node(3).kill();
      }
    }
    replies.forEach(each -> assertThat(cluster.await(each)).isInstanceOf(Balance.class));

    assertThat(ask(2, "alice", new Deposit(0))).isEqualTo(new Balance(200));
  }

  @Test
  void commandWithoutAMajorityFailsWithinItsTime() {
    assertThat(ask(1, "alice", new Deposit(5))).isEqualTo(new Balance(5));
    cluster.node(2).kill();
    cluster.node(3).kill();
    cluster.advance(Duration.ofSeconds(5));

    assertThatThrownBy(() -> ask(1, "alice", new Withdraw(1)))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
  }
}
