package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts nodes that have data directories, each with its original settings. */
@Tag("cluster")
@Timeout(120)
@Tag("slow")
final class NodeRestartTest {

  private static final Duration LONG = Duration.ofSeconds(40);

  @TempDir private Path directory;
  private final List<Cusinart> started = new ArrayList<>();

  @AfterEach
  void stop() {
    started.reversed().forEach(Cusinart::close);
  }

  private NodeSettings settings(String name, List<String> seeds) {
    return NodeSettings.defaults()
        .withName(name)
        .withSeeds(seeds)
        .withData(directory.resolve(name).toString());
  }

  private Cusinart start(NodeSettings settings) {
    Cusinart node = Cusinart.start(settings);
    synchronized (started) {
      started.add(node);
    }
    return node;
  }

  private void awaitRemembered(Cusinart node, Cusinart other) {
    Path file = directory.resolve(node.self().id().value()).resolve("members");
    await("%s to remember %s".formatted(node.self().id(), other.self().id()))
        .atMost(LONG)
        .until(() -> Files.exists(file) && Files.readString(file).contains(other.self().address()));
  }

  private static void crash(Cusinart node) throws Exception {
    node.running().terminate();
    node.whenEnded().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static void awaitClusterOfTwo(Cusinart... nodes) {
    for (Cusinart each : nodes) {
      await("%s to see two that are up".formatted(each.self().id()))
          .atMost(LONG)
          .until(() ->
              each.nodes().nodes().stream().filter(node -> node.state() == NodeState.UP).count()
                  == 2);
    }
  }

  /** Turns red (the node stays alone) when joining asks only the seeds. */
  @Test
  void restartedFirstNodeRejoinsItsClusterAtItsOldPort() throws Exception {
    NodeSettings ofA = settings("a", List.of());
    Cusinart a = start(ofA);
    Cusinart b = start(settings("b", List.of(a.self().address())));
    awaitRemembered(a, b);
    awaitRemembered(b, a);

    crash(a);
    Cusinart again = start(ofA);

    assertThat(again.self().address()).isEqualTo(a.self().address());
    assertThat(again.self().incarnation()).isNotEqualTo(a.self().incarnation());
    awaitClusterOfTwo(again, b);
  }

  @Test
  void nodesFormOneClusterAgainAfterAllHaveCrashed() throws Exception {
    NodeSettings ofA = settings("a", List.of());
    Cusinart a = start(ofA);
    NodeSettings ofB = settings("b", List.of(a.self().address()));
    Cusinart b = start(ofB);
    awaitRemembered(a, b);
    crash(a);
    crash(b);

    var second = CompletableFuture.supplyAsync(() -> start(ofB));
    var first = CompletableFuture.supplyAsync(() -> start(ofA));

    awaitClusterOfTwo(first.get(60, TimeUnit.SECONDS), second.get(60, TimeUnit.SECONDS));
  }

  /** Turns red when the directory is opened after the port, or released too early. */
  @Test
  void secondNodeCannotUseTheDataDirectoryOfARunningNode() {
    NodeSettings ofA = settings("a", List.of());
    Cusinart a = start(ofA);

    assertThatThrownBy(() -> Cusinart.start(ofA))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("is in use by a node that runs");
    a.close();
    start(ofA);
  }
}
