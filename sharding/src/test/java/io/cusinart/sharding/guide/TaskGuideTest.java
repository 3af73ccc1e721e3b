package io.cusinart.sharding.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.guide.EntityGuideTest.Account;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's tasks that use entities and the result store, on real nodes. */
@Tag("cluster")
@Timeout(180)
final class TaskGuideTest {

  // tag::entity
  /** Deposits an amount once, however often the task is run. */
  record Pay(String account) implements DistributedComputation<Long, Account.Reply> {

    @Override
    public Account.Reply execute(Long cents, TaskContext task) {
      var accounts = task.service(Entities.class).stored("account", new Account(0));
      return Stages.join(accounts.ask(account, new Account.Deposit(cents), task.id().toString()));
    }
  }

  // end::entity

  /** Returns its input with the number of the run, so that a stored result can be recognized. */
  record Label(int run) implements DistributedComputation<String, String> {

    @Override
    public String execute(String file, TaskContext task) {
      return file + " in run " + run;
    }
  }

  private static List<String> job(ExecutionEngine engine, Label convert, List<String> files) {
    // tag::keys
    JobOptions resumable = JobOptions.named("convert").withKeys((String file) -> "v1/" + file);
    List<String> results = engine.mapAll(convert, files, resumable);
    // end::keys
    return results;
  }

  @Test
  void entitiesAndResultsNeedNoSetupAndSurviveARestartOfAllNodes(@TempDir Path data) {
    NodeSettings settings = NodeSettings.defaults().withData(data.toString());
    try (var cluster = LocalCluster.start(2, settings)) {
      assertThat(job(cluster.engine(), new Label(1), List.of("a", "b"))).hasSize(2);
      Options onOwner = Options.DEFAULT.withTarget(Target.ownerOf("entities", "alice"));
      // A rejected task has not run. That happens if a busy machine creates the shards slowly.
      Outcome<Account.Reply> paid =
          Awaitility.await()
              .atMost(Duration.ofMinutes(1))
              .until(
                  () ->
                      Stages.join(cluster.engine().submit(new Pay("alice"), 5L, onOwner).outcome()),
                  outcome -> !(outcome instanceof Outcome.Rejected));
      assertThat(paid.orThrow()).isEqualTo(new Account.Balance(5));
      cluster.service(Entities.class).close();
      assertThat(cluster.nodes().getFirst().services().findService(Entities.class)).isPresent();
    }
    try (var cluster = LocalCluster.start(2, settings)) {
      assertThat(job(cluster.engine(), new Label(2), List.of("a", "b", "c")))
          .containsExactly("a in run 1", "b in run 1", "c in run 2");
      var accounts =
          Entities.open(cluster.nodes().getLast().services()).stored("account", new Account(0));
      assertThat(accounts.ask("alice", new Account.Deposit(1)).join())
          .isEqualTo(new Account.Balance(6));
    }
  }
}
