package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.entity.Due;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Runs the commands of the guide to entities against a node. */
@Tag("cluster")
@ResourceLock(Resources.SYSTEM_PROPERTIES)
@Timeout(120)
final class EntitiesCommandTest extends CommandFixture {

  private static final String NONE = "this cluster has no stored entities";

  record Account(long cents) implements Entity<Account, Long, Long>, Due {

    @Override
    public Optional<Instant> dueAt() {
      return Optional.of(cents > 100 ? Instant.EPOCH : Instant.MAX);
    }

    @Override
    public Next<Account, Long> on(Long more) {
      return save(new Account(cents + more), cents + more);
    }
  }

  @Test
  void clusterWithoutEntitiesSaysSoBeforeAndAfterTheyHaveStarted(@TempDir Path directory) {
    String file = directory.resolve("entities.backup").toString();
    try (var node = Cusinart.start(NodeSettings.defaults().withPort(0))) {
      String at = "--at=" + node.self().address();

      assertNoEntities(at);
      assertThat(run("entities", at, "backup", file)).isNotZero();
      assertThat(err.lines()).singleElement().asString().endsWith(NONE);
      assertThat(run("entities", at, "restore", file)).isNotZero();
      assertThat(err).contains("--service entities");
      try (var _ = Entities.open(node.services())) {
        assertNoEntities(at);
      }
    }
  }

  private void assertNoEntities(String at) {
    assertThat(run("entities", at, "count")).as(err).isZero();
    assertThat(out.lines()).containsExactly(NONE);
    for (String action : List.of("list", "overdue")) {
      assertThat(run("entities", at, action, "account")).as(err).isZero();
      assertThat(out).isEmpty();
      assertThat(err.lines()).containsExactly(NONE);
    }
    for (String action : List.of("show", "delete")) {
      assertThat(run("entities", at, action, "account", "alice")).isNotZero();
      assertThat(err.lines()).singleElement().asString().endsWith(NONE);
    }
  }

  @Test
  void deletedEntityReturnsWithItsBackup(@TempDir Path directory) {
    String file = directory.resolve("entities.backup").toString();
    try (var node = Cusinart.start(NodeSettings.defaults().withPort(0));
        var entities = Entities.open(node.services())) {
      var accounts = entities.stored("account", new Account(0));
      accounts.ask("alice", 500L).join();
      accounts.ask("bob", 7L).join();
      String at = "--at=" + node.self().address();

      assertThat(run("entities", at, "backup", file)).as(err).isZero();
      assertThat(run("entities", at, "delete", "account", "alice")).as(err).isZero();
      assertThat(run("entities", at, "show", "account", "alice")).isNotZero();
      assertThat(err).contains("[account/alice] does not exist");
      assertThat(run("entities", at, "restore", file)).as(err).isZero();
      run("entities", at, "show", "account", "alice");
      assertThat(out.lines()).containsExactly("{\"cents\":500}");
      run("entities", at, "list", "account");
      assertThat(out.lines()).containsExactly("alice", "bob");
      run("entities", at, "overdue");
      assertThat(out).containsPattern("account +1970-01-01T00:00:00Z +alice").doesNotContain("bob");
      run("entities", at, "overdue", "acount");
      assertThat(err).contains("no entity has the type [acount]; the types are [account]");
      run("entities", at, "list", "acount");
      assertThat(err).contains("no entity has the type [acount]; the types are [account]");
      run("entities", at, "show", "acount", "alice");
      assertThat(err).contains("[acount/alice] does not exist", "the types are [account]");
      run("entities", at);
      assertThat(out).containsPattern("account +2");
      assertThat(run("entities", at, "list")).isEqualTo(ExitStatus.MISUSED);

      accounts.ask("eve\u001b[1m", 500L).join();
      run("entities", at, "overdue");
      assertThat(out).contains("eve?[1m");
      run("entities", at, "list", "account");
      assertThat(out.lines()).contains("eve\u001b[1m");
    }
  }
}
