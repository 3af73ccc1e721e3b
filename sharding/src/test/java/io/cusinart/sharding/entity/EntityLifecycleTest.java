package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.nio.CharBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests deletion, listing, idempotency keys, the memory limit and backups on a simulated cluster.
 */
final class EntityLifecycleTest {

  /** Appends a command's text. A {@code CharBuffer} cannot be sent, so its caller executes it. */
  record Note(String text) implements ContextualEntity<Note, CharSequence, String> {

    @Override
    public Next<Note, String> on(CharSequence command, EntityContext context) {
      return switch (command.toString()) {
        case "" -> reply(text);
        case "delete" -> Next.delete("deleted");
        case "context" -> reply(context.id() + " " + context.time().toEpochMilli());
        default -> save(new Note(text + command), text + command);
      };
    }
  }

  private static final EntitySettings SETTINGS =
      new EntitySettings(
          ShardSettings.DEFAULT.withSpace(new HashSpace(2, 3)).withSnapshotBytes(1_024),
          2 << 20,
          Duration.ofMinutes(1));

  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  private List<EntityType<CharSequence, String>> notes = open(cluster, SETTINGS);

  private static List<EntityType<CharSequence, String>> open(
      SimulatedCluster cluster, EntitySettings settings) {
    return cluster.nodes().stream()
        .map(each -> Entities.open(each.services(), settings).stored("note", new Note("")))
        .toList();
  }

  private static EntityAdmin admin(SimulatedCluster cluster, Runnable beforeEachCall) {
    return new EntityAdmin((verb, json) -> {
      beforeEachCall.run();
      return cluster.await(cluster.node(1).command(EntityAdmin.SERVICE, verb, json));
    });
  }

  private String ask(String id, CharSequence command) {
    return cluster.await(notes.getFirst().ask(id, command));
  }

  private String ask(String id, CharSequence command, String key) {
    return cluster.await(notes.getFirst().ask(id, command, key));
  }

  private void restartAll() {
    cluster.nodes().forEach(SimulatedNode::kill);
    cluster.nodes().forEach(SimulatedNode::start);
    notes = open(cluster, SETTINGS);
  }

  private boolean warns() {
    return cluster.nodes().stream()
        .flatMap(each -> each.healthIssues().stream())
        .anyMatch(issue -> issue.check().equals("entity-memory") && !issue.blocking());
  }

  @Test
  void deletedEntitiesAreNeitherListedNorCountedAndStartAfresh() {
    List.of("", "a", "b", "c", "d", "e/f").forEach(id -> ask(id, "x".repeat(500)));
    cluster.await(
        Entities.open(cluster.node(1).services()).stored("notes", new Note("")).ask("z", "x"));
    ask("a", "delete");
    ask("b", CharBuffer.wrap("delete"));
    assertThat(cluster.await(notes.getLast().delete("c"))).isTrue();
    restartAll();

    var all = notes.getLast();
    assertThat(cluster.await(all.delete("c"))).isFalse();
    assertThat(Stream.of("a", "d").map(all::exists).map(cluster::await))
        .containsExactly(false, true);
    assertThat(cluster.await(all.count())).isEqualTo(3);
    assertThat(cluster.await(all.list(null, 2))).containsExactly("", "d");
    assertThat(cluster.await(all.list("d", 2))).containsExactly("e/f");
    assertThatThrownBy(() -> cluster.await(all.list(null, 0)))
        .hasCauseInstanceOf(RuntimeFailure.Invalid.class);
    assertThat(ask("a", "new")).isEqualTo("new");
  }

  @Test
  void commandKnowsItsEntityAndTheTime() {
    Scheduler clock = cluster.node(1).services().scheduler();
    long before = clock.currentTimeMillis();
    String reply = ask("a/b", "context");

    assertThat(reply).startsWith("a/b ");
    assertThat(Long.parseLong(reply.substring(4))).isBetween(before, clock.currentTimeMillis());
  }

  @Test
  void keyedCommandTakesEffectOnceFromAllNodesUntilItsKeyExpires() {
    for (CharSequence command : List.of("1", CharBuffer.wrap("2"))) {
      var replies = notes.stream().map(each -> each.ask("a", command, "key " + command)).toList();
      assertThat(replies.stream().map(cluster::await).distinct()).hasSize(1);
    }
    assertThat(ask("a", "")).isEqualTo("12");
    ask("a", "forces a snapshot".repeat(200));
    ask("a", "delete");
    restartAll();

    assertThat(ask("a", "2", "key 2")).isEqualTo("12");
    assertThat(ask("b", "2", "key 2")).isEqualTo("2");
    assertThat(ask("a", "")).isEmpty();
    cluster.advance(Duration.ofSeconds(61));
    assertThat(ask("a", "2", "key 2")).isEqualTo("2");
  }

  @Test
  void commandWhoseCallerCrashedCanBeRepeatedWithItsKey() {
    ask("a", "");
    for (int i = 1; i <= 12; i++) {
      int caller = i % 3;
      var _ = notes.get(caller).ask("a", "x", "key " + i);
      cluster.advance(Duration.ofNanos(cluster.random().nextInt(8_000_000)));
      cluster.nodes().get(caller).kill();

      assertThat(cluster.await(notes.get((caller + 1) % 3).ask("a", "x", "key " + i))).hasSize(i);
      cluster.nodes().get(caller).start();
      notes = open(cluster, SETTINGS);
      cluster.advance(Duration.ofSeconds(2));
    }
  }

  @Test
  void fullShardWarnsThenRefusesGrowthUntilEntitiesAreDeleted() {
    String text = "x".repeat(100_000);
    for (int i = 0; i < 9; i++) {
      assertThat(warns()).isFalse();
      ask("{a}" + i, text);
    }
    assertThat(warns()).isTrue();
    var burst =
        Stream.of("{a}x", "{a}y", "{a}z")
            .map(id -> notes.getLast().ask(id, text).handle((_, failure) -> failure == null))
            .toList();

    assertThat(burst).map(cluster::await).containsOnlyOnce(true);
    for (CharSequence command : List.of(text, CharBuffer.wrap(text))) {
      assertThatThrownBy(() -> ask("{a}0", command))
          .hasCauseInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContainingAll("[note/{a}0]", "1,024 KiB");
    }
    assertThat(ask("{a}0", "")).isEqualTo(text);
    List.of("{a}1", "{a}2", "{a}3").forEach(id -> ask(id, "delete"));
    ask("{a}0", text);
    cluster.advance(Duration.ofSeconds(3));
    assertThat(warns()).isFalse();
  }

  @Test
  void backupUnderWritesRestoresStatesWithExactlyTheirKeys(@TempDir Path directory) {
    Path file = directory.resolve("backup");
    String large = "x".repeat(50_000);
    ask("a", large);
    var keys = new ArrayList<String>();
    Runnable write =
        () -> {
          keys.add("key " + (char) ('a' + keys.size()));
          ask("a", "y", keys.getLast());
        };
    IntStream.range(0, 8).forEach(_ -> write.run());
    ask("b", "kept");
    assertThat(admin(cluster, write).backup(file)).isEqualTo(2);
    ask("b", "delete");
    ask("c", "later");

    assertThat(admin(cluster, () -> {}).restore(file)).isEqualTo(2);
    assertThat(ask("a", "")).hasSizeLessThan(large.length() + keys.size());
    keys.forEach(key -> ask("a", "y", key));
    assertThat(ask("a", "")).hasSize(large.length() + keys.size());
    assertThat(ask("b", "") + ask("c", "")).isEqualTo("keptlater");

    var other = new SimulatedCluster(1, 2);
    open(other, EntitySettings.DEFAULT);
    admin(other, () -> {}).restore(file);
    assertThat(admin(other, () -> {}).show("note", "b")).contains("{\"text\":\"kept\"}");
  }

  @Test
  void storeAtVersionZeroTakesAllCommandsAlthoughANodeNeverReturns() {
    var old = new SimulatedCluster(3, 1);
    for (SimulatedNode each : old.nodes()) {
      KernelServices node = each.services();
      RaftShards.openNamed(
          node, "entities", SETTINGS.shards(), () -> EntityStoreTest.storeOf(node, SETTINGS), 0);
    }
    old.advance(Duration.ofSeconds(10));
    old.nodes().forEach(SimulatedNode::kill);
    Entities.open(old.node(2).start(), SETTINGS);
    var type = Entities.open(old.node(1).start(), SETTINGS).stored("note", new Note(""));

    assertThat(old.await(type.ask("a", "x", "key"))).isEqualTo("x");
    assertThat(old.await(type.ask("a", "x", "key"))).isEqualTo("x");
    assertThat(old.await(type.delete("a"))).isTrue();
  }

  @Test
  void openingAgainSharesTheInstanceUntilItsLastUserClosesIt() {
    KernelServices node = cluster.node(1).services();
    try (var second = Entities.open(node);
        var third = Entities.open(node, SETTINGS.shards())) {
      assertThat(second).isSameAs(third);
    }

    assertThat(ask("a", "open")).isEqualTo("open");
    assertThatThrownBy(() -> Entities.open(node, EntitySettings.DEFAULT))
        .hasMessageContaining("pass the same settings");
  }
}
