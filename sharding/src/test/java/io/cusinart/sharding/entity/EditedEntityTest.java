package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.entity.StoreCommand.Request;
import io.cusinart.sharding.entity.StoreOperation.Commit;
import io.cusinart.sharding.entity.StoreReply.State;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests stored entities whose code differs between the caller and the leader. */
final class EditedEntityTest {

  private static final ShardSettings SETTINGS =
      ShardSettings.DEFAULT.withSpace(new HashSpace(1, 1));

  private static final String SOURCE =
      """
      import io.cusinart.sharding.entity.Entity;
      public record Account(long cents) implements Entity<Account, String, Long> {
        public Account() { this(0); }
        public Next<Account, Long> on(String command) {
          return save(new Account(cents + Rules.deposit()), cents + Rules.deposit());
        }
      }
      class Rules { static long deposit() { return DEPOSIT; } }
      """;

  private final SimulatedCluster cluster = new SimulatedCluster(1, 1);
  private final KernelServices worker = cluster.node(1).services();
  private final Entities onWorker = Entities.open(worker, SETTINGS);
  private final KernelServices client = cluster.addClient().services();

  private static URLClassLoader compile(Path parent, int deposit) throws Exception {
    Path folder = Files.createTempDirectory(parent, "build");
    Path source =
        Files.writeString(folder.resolve("Account.java"), SOURCE.replace("DEPOSIT", "" + deposit));
    String classPath =
        Path.of(Entity.class.getProtectionDomain().getCodeSource().getLocation().toURI())
            .toString();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", classPath, source.toString()))
        .isZero();
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}, Entity.class.getClassLoader());
  }

  @SuppressWarnings("unchecked") // The source above declares these types.
  private static <S extends Entity<S, String, Long>> EntityType<String, Long> declare(
      Entities entities, ClassLoader build) throws ReflectiveOperationException {
    return entities.stored(
        "account", (S) build.loadClass("Account").getConstructor().newInstance());
  }

  @Test
  void callerRunsItsOwnCodeIfAClassThatTheEntityCallsWasEdited(@TempDir Path directory)
      throws Exception {
    try (var first = compile(directory, 100);
        var edited = compile(directory, 1);
        var copy = new URLClassLoader(first.getURLs(), first.getParent())) {
      var old = declare(onWorker, first);
      var current = declare(Entities.open(client, SETTINGS), edited);

      assertThat(cluster.await(old.ask("a", "deposit"))).isEqualTo(100);
      assertThat(cluster.await(current.ask("a", "deposit"))).isEqualTo(101);
      assertThat(cluster.await(current.ask("a", "deposit", "key"))).isEqualTo(102);
      assertThat(CodeFingerprint.of(copy.loadClass("Account")))
          .isEqualTo(CodeFingerprint.of(first.loadClass("Account")));
    }
  }

  private boolean leaderExecutes(EntityHost host, Migration migration) {
    var caller =
        new EntityDefinition<>(
            "t", TextRegister.EMPTY, migration, client, new SlowCommands(client.scheduler()));
    var command = new TextRegister.Append("x");
    int fingerprint = caller.fingerprint() ^ caller.fingerprintOf(command);
    return host.execute(
            new Request("t/a", fingerprint, client.objects().encode(command)), State.NONE)
        .isPresent();
  }

  @Test
  void leaderExecutesOnlyWithTheSameMigration() {
    var host = new EntityHost();
    host.add(
        new EntityDefinition<>(
            "t",
            TextRegister.EMPTY,
            Migration.rename("a", "b"),
            worker,
            new SlowCommands(worker.scheduler())));

    assertThat(leaderExecutes(host, Migration.rename("a", "b"))).isTrue();
    assertThat(leaderExecutes(host, Migration.rename("a", "c"))).isFalse();
    assertThat(leaderExecutes(host, Migration.rename("a", "b").andThen(_ -> {}))).isFalse();
    assertThat(leaderExecutes(host, Migration.NONE)).isFalse();
  }

  @Test
  void unreadableReplyForAnIdempotencyKeySaysNotToRepeat() {
    var registers = onWorker.stored("t", TextRegister.EMPTY);
    var shards =
        RaftShards.openNamed(
            client,
            "entities",
            SETTINGS,
            () -> EntityStoreTest.storeOf(client, EntitySettings.DEFAULT),
            StoreOperation.VERSION);
    byte[] foreignReply = {-1, -1};
    cluster.await(
        shards.execute(
            0, new Commit("t/a", 0, new byte[0], false, foreignReply, "key", 60_000).encode()));

    assertThatThrownBy(() -> cluster.await(registers.ask("a", new TextRegister.Append("x"), "key")))
        .hasCauseInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("[t/a]", "[key] was already applied", "do not repeat");
  }
}
